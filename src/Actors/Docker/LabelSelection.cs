using System.Text;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker;

/// <summary>The labels of a container that are replicated for the mesh's Docker API. Labels can hold secrets, so only those with a configured prefix are.</summary>
/// <param name="Omitted">The keys of labels that have such a prefix but do not fit.</param>
public sealed record LabelSelection(ContainerLabels Replicated, ImmutableArray<string> Omitted)
{
    /// <summary>UTF-8 bytes of all keys and values of one container.</summary>
    /// <limit of="Docker API" beyond="a proxy gets none of the container's labels, and its host reports a problem">
    /// Bytes in the keys and values of a container's replicated labels
    /// </limit>
    public const int BytesMax = 16 * 1024;

    private static readonly LabelSelection s_none = new(default, []);

    /// <summary>The keys of replicated labels that seem to hold a credential.</summary>
    public ImmutableArray<string> Secret { get; init; } = [];

    /// <summary>The largest are omitted first, each together with all other labels of its proxy.</summary>
    public static LabelSelection Of(ImmutableSortedDictionary<string, string> labels, ImmutableArray<string> prefixes)
    {
        labels = ComposeJob.ForProxies(labels);
        KeyValuePair<string, string>[] wanted =
            [.. labels.Where(label => prefixes.Any(prefix => label.Key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))).OrderBy(SizeOf)];
        if (wanted.Length == 0)
        {
            return s_none;
        }

        int fitting = 0;
        for (int room = BytesMax; fitting < wanted.Length && SizeOf(wanted[fitting]) <= room; fitting++)
        {
            room -= SizeOf(wanted[fitting]);
        }

        ImmutableSortedDictionary<string, string> kept =
            wanted.Take(fitting).ToImmutableSortedDictionary(StringComparer.Ordinal);
        ImmutableArray<string> omitted = [.. wanted.Skip(fitting).Reverse().Select(label => label.Key)];
        IEnumerable<string> ofProxies = omitted.Where(key => !ComposeNames.IsLabel(key));
        foreach (string proxy in ofProxies.Select(ProxyLabels.ProxyOf).Distinct())
        {
            kept = ProxyLabels.Withhold(kept, proxy);
        }

        return new(ContainerLabels.Of(kept), omitted) { Secret = [.. kept.Keys.Where(SecretLabels.LooksSecret)] };
    }

    private static int SizeOf(KeyValuePair<string, string> label) => Encoding.UTF8.GetByteCount(label.Key) + Encoding.UTF8.GetByteCount(label.Value);
}
