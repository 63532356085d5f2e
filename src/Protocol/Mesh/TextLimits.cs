using System.Text;

namespace MeshNet.Protocol.Mesh;

/// <summary>Limits on user-supplied text in records. Checked before anything is written, because every host keeps every record.</summary>
public static class TextLimits
{
    /// <summary>UTF-8 bytes per name, alias, label or option.</summary>
    /// <limit of="Networks" beyond="refused; if Docker has already accepted it, the network is removed or the name left out, with a notice">
    /// Bytes in a container name, alias, network label or option
    /// </limit>
    public const int TextBytesMax = 64 * 1024;

    /// <summary>Bytes for all texts of one kind, such as a network's labels: a host's whole log has to fit into one message.</summary>
    /// <limit of="Networks" beyond="refused; if Docker has already accepted them, the network is removed or the excess aliases left out, with a notice">
    /// Bytes in all aliases of a container, or all labels or options of a network
    /// </limit>
    public const int ListBytesMax = 1024 * 1024;

    private const int ShownLength = 20;

    /// <summary>Why a request cannot be taken, as a sentence; null when it can.</summary>
    public static string? Check(IMeshRequest asked) => asked switch
    {
        CreateNetwork network => Check("label", network.Labels) ?? Check("option", network.Options) ?? Check("auxiliary address", network.Auxiliary),
        BindNetwork network => Check("option", network.Options) ?? Check("auxiliary address", network.Auxiliary),
        NameNetwork network => Check("label", network.Labels),
        AdoptNetwork { Named: { } named } => Check(named),
        AdoptIpamOnlyNetwork ipamOnlyNetwork => Check("auxiliary address", ipamOnlyNetwork.Auxiliary),
        JoinEndpoint endpoint => Check("container name", [endpoint.Name]),
        AttachContainer container => Check("container name", [container.Name]) ?? Check("alias", container.Aliases),
        DescribeEndpoint endpoint => Check("container name", [endpoint.Name]) ?? Check("alias", endpoint.Aliases)
            ?? Check("allow rule", (endpoint.Allow ?? []).SelectMany(rule => new[] { rule.From, rule.Protocol })),
        ExposeNetwork network => Check("allow rule", (network.Allow ?? []).SelectMany(rule => new[] { rule.From, rule.Protocol })),
        ExportBridge bridge => Check("bridge name", [bridge.Name]),
        _ => null,
    };

    /// <param name="kind">What the user calls one of them.</param>
    public static string? Check(string kind, IEnumerable<KeyValuePair<string, string>> pairs) => Check(kind, pairs.SelectMany(pair => new[] { pair.Key, pair.Value }));

    /// <param name="kind">What the user calls one of them.</param>
    public static string? Check(string kind, IEnumerable<string> texts)
    {
        long total = 0;
        foreach (string text in texts)
        {
            int bytes = Encoding.UTF8.GetByteCount(text);
            total += bytes;
            if (bytes > TextBytesMax)
            {
                string shown = string.Concat(text.Take(ShownLength).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? '?' : c));
                return $"the {kind} '{shown}…' has {bytes} bytes, and the limit is {TextBytesMax}: choose a shorter one";
            }
        }

        return total > ListBytesMax ? $"together, the texts given as {kind} have {total} bytes, and the limit is {ListBytesMax}: give fewer or shorter ones" : null;
    }

    /// <summary>The texts that fit the limits, earlier ones first.</summary>
    public static ImmutableArray<string> Fitting(IEnumerable<string> texts)
    {
        ImmutableArray<string>.Builder fitting = ImmutableArray.CreateBuilder<string>();
        int total = 0;
        foreach (string text in texts)
        {
            int bytes = Encoding.UTF8.GetByteCount(text);
            if (bytes <= TextBytesMax && total + bytes <= ListBytesMax)
            {
                total += bytes;
                fitting.Add(text);
            }
        }

        return fitting.ToImmutable();
    }
}
