namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// Tells the names that Compose generates from those given with <c>container_name</c>. No label says which, so the name is compared with what Compose makes of the
/// project and the service: <c>shop-web-1</c>, or <c>shop_web_1</c> in version 1. The names of one-off containers, and those used during a recreate, contain an id
/// and never repeat.
/// </summary>
public static class ComposeNames
{
    public const string ProjectLabel = ContainerLabels.ComposeProject;
    public const string ServiceLabel = ContainerLabels.ComposeService;
    private const string Prefix = "com.docker.compose.";

    /// <summary>On the container of a hook, such as <c>shop-web-pre_start-0</c>, it has the hook's name.</summary>
    private const string HookLabel = $"{Prefix}hook";
    private const string Digits = "0123456789";

    /// <summary>False if the name alone rules it out, which saves asking the engine for the labels.</summary>
    public static bool MayBeGenerated(string name) => WithoutNumber(name) is [.., '-' or '_'] stem && stem.Length < name.Length && stem.Count(stem[^1]) > 1;

    public static bool IsGenerated(string name, IReadOnlyDictionary<string, string> labels) =>
        MayBeGenerated(name)
        && labels.TryGetValue(ProjectLabel, out string? project)
        && labels.TryGetValue(ServiceLabel, out string? service)
        && WithoutNumber(name) is var stem
        && (labels.TryGetValue(HookLabel, out string? hook) ? $"{hook}{stem[^1]}" : "") is var step
        && stem.SequenceEqual($"{project.TrimStart('-', '_')}{stem[^1]}{service}{stem[^1]}{step}");

    public static bool IsLabel(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>
    /// Removes Compose's labels from a container that has them all from its image, as after <c>compose build</c> or
    /// <c>docker commit</c>. Compose gives every container some labels that its image lacks.
    /// </summary>
    /// <param name="image">The image's labels; null if they cannot be read any more.</param>
    public static ImmutableSortedDictionary<string, string> WithoutInherited(
        ImmutableSortedDictionary<string, string> labels, ImmutableSortedDictionary<string, string>? image)
    {
        string[] keys = [.. labels.Keys.Where(IsLabel)];
        bool isCreated = image is null
            ? keys.Except([ProjectLabel, ServiceLabel, $"{Prefix}version"]).Any()
            : keys.Any(key => image.GetValueOrDefault(key) != labels[key]);
        return isCreated ? labels : labels.RemoveRange(keys);
    }

    /// <summary>The name of a job of <c>compose run</c>, such as <c>shop-web-run-0123456789ab</c>.</summary>
    public static bool IsOneOff(string name) =>
        name.Split('-', '_') is [_, _, .., "run", { Length: 12 } id] && id.All(char.IsAsciiHexDigitLower);

    private static ReadOnlySpan<char> WithoutNumber(string name) => name.AsSpan().TrimEnd(Digits);
}
