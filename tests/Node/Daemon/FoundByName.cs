using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Remote;

namespace MeshNet.Node.Tests.Daemon;

/// <summary>The types that Akka finds by their names or makes by reflection. The native compiler sees no use of them.</summary>
internal static partial class FoundByName
{
    private static readonly Assembly[] s_akka =
        [typeof(ActorSystem).Assembly, typeof(RemoteSettings).Assembly, typeof(ClusterSettings).Assembly, typeof(DistributedPubSub).Assembly];

    private static readonly Type[] s_made = [typeof(ActorBase), typeof(IExtensionId), typeof(IIndirectActorProducer), typeof(IActorRefProvider)];

    /// <summary>Parts of Akka that the daemon never starts. It has sockets of its own.</summary>
    private static readonly string[] s_unused = ["Akka.IO", "Akka.Remote.Transport.DotNetty", "Akka.Cluster.Tools.Client", "Akka.Cluster.Tools.Singleton"];

    /// <param name="program">Has the daemon's own settings for Akka.</param>
    public static IEnumerable<Type> In(Assembly program) => s_akka.SelectMany(assembly => assembly.GetTypes()).Where(IsMade)
        .Concat(s_akka.Append(program).SelectMany(NamedInSettings))
        .Where(type => !s_unused.Any(part => type.FullName!.StartsWith($"{part}.", StringComparison.Ordinal)))
        .Distinct();

    private static bool IsMade(Type type) => type is { IsAbstract: false, IsGenericType: false } && s_made.Any(type.IsAssignableTo);

    private static IEnumerable<Type> NamedInSettings(Assembly assembly) => assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith(".conf", StringComparison.Ordinal))
        .SelectMany(name => TypeName().Matches(Comment().Replace(Read(assembly, name), "")))
        .Select(name => Type.GetType(name.Value) ?? s_akka.Select(akka => akka.GetType(name.Groups["type"].Value)).FirstOrDefault(type => type is not null))
        .OfType<Type>();

    private static string Read(Assembly assembly, string resource)
    {
        using StreamReader reader = new(assembly.GetManifestResourceStream(resource)!);
        return reader.ReadToEnd();
    }

    [GeneratedRegex(@"^\s*#.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"(?<type>\b(Akka|Google|MeshNet)\.[\w.+]+)(, ?[\w.]+)?")]
    private static partial Regex TypeName();
}
