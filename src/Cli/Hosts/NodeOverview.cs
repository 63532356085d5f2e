using MeshNet.Contracts;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet node ls</c> on a terminal: the current hosts and the paths to them.</summary>
internal static class NodeOverview
{
    public static void Print(TextWriter output, NodeRow[] nodes)
    {
        NodeRow[] shown = [.. nodes.Where(node => node.Self || node.IsMember()).OrderBy(node => node.Name, StringComparer.Ordinal)];

        // A host that was set up again has the name of its former identity, and 'node rm' then needs the id.
        int skipped = shown.DistinctBy(node => node.Name).Count() == shown.Length ? 1 : 0;
        string[] header = ["ID", "NAME", "STATUS", "ADDRESS", "PATH", "RTT", "ENCRYPTION", "VERSION"];
        Table.PrintFitted(output, header[skipped..], shown.Select(node => Cells(node)[skipped..]), dispensable: ["VERSION", "ADDRESS", "RTT"]);
        if (nodes.Length - shown.Length is > 0 and int hidden)
        {
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{hidden} former {(hidden == 1 ? "host is" : "hosts are")} hidden: --all shows everything"));
        }
    }

    public static string PathOf(NodeRow node) => (node.Path.Length > 0 ? node.ToPath().DescribeKind() : "-") + (node.NarrowMtu > 0 ? $", MTU {node.NarrowMtu}" : "");

    public static string RoundTripOf(NodeRow node) => node.RoundTripMs is not null ? node.ToPath().DescribeRoundTrip() : "-";

    public static string EncryptionOf(NodeRow node) => node.Encryption switch
    {
        "" => "-",
        PathSummary.Clear => "unencrypted",
        string other => other,
    };

    private static string[] Cells(NodeRow node) =>
    [
        node.Id[..8],
        node.Name,
        node.DescribeStatus(),
        IPEndPoint.TryParse(node.Address, out IPEndPoint? gossip) ? $"{gossip.Address}" : node.Address,
        node.Self ? "this host" : PathOf(node),
        RoundTripOf(node),
        EncryptionOf(node),
        node.Version.Split('+')[0],
    ];
}
