namespace MeshNet.Messages;

/// <summary>Which hosts a network in direct mode reaches without VXLAN. The rest fall back to VXLAN.</summary>
/// <param name="LinkName">This host's interface on the L2 segment; null if it has none.</param>
/// <param name="Mac">That interface's MAC.</param>
/// <param name="Peers">The hosts of the network's other containers, in the order of their ids, tunnelled ones last.</param>
public sealed record DirectMode(string? LinkName, MacAddress Mac, ValueArray<DirectPeer> Peers)
{
    /// <param name="reached">The hosts of the network's other containers that have a plain path, each with its address on that path.</param>
    /// <param name="tunnelled">The others. Their routes are not looked up: another site may use this host's subnet.</param>
    /// <param name="readSegment">Looks up the kernel's routes.</param>
    public static DirectMode Of(
        NodeRecord self, IEnumerable<NodeRecord> reached, IEnumerable<NodeRecord> tunnelled, Func<NodeRecord, ImmutableArray<NodeRecord>, Segment> readSegment)
    {
        ImmutableArray<NodeRecord> hosts = [.. reached.DistinctBy(host => host.Vtep)];
        Segment segment = readSegment(self, hosts);
        string own = segment.LinkName is null || self.Mac == segment.Mac ? "" : "this host has not announced its MAC yet";
        return new(
            segment.LinkName,
            segment.Mac,
            [
                .. hosts.Select((host, index) => new DirectPeer(host.Name, host.Vtep, host.Mac, Error(host, index))),
                .. tunnelled.Select(host => new DirectPeer(host.Name, host.Vtep, Mac: null, Segment.Tunnelled)),
            ]);

        string Error(NodeRecord host, int index) =>
            segment.Detours[index].Length > 0 ? segment.Detours[index]
            : host.Mac is null ? "it has not announced its MAC: its underlay is not Ethernet or is a balance-tlb or -alb bond"
            : own;
    }

    /// <summary>The MACs of the peers that have one, by underlay address. Their direct packets are accepted, whichever path we use to them.</summary>
    public Dictionary<IPAddress, MacAddress> PeerMacs() => Peers.Where(peer => peer.Mac is not null).ToDictionary(peer => peer.Vtep, peer => peer.Mac!.Value);
}

/// <summary>A host of a network in direct mode.</summary>
/// <param name="Name">The host's name, for display.</param>
/// <param name="Vtep">Its underlay address.</param>
/// <param name="Mac">The MAC of the interface with that address; null if unknown.</param>
/// <param name="Error">Why traffic to it falls back to VXLAN; empty if it does not.</param>
public sealed record DirectPeer(string Name, IPAddress Vtep, MacAddress? Mac, string Error)
{
    public bool IsReached => Error.Length == 0;
}

/// <summary>The result of looking up this host's routes to other hosts.</summary>
/// <param name="LinkName">The interface that has this host's underlay address; null where none has, or it is not Ethernet.</param>
/// <param name="Mac">That interface's MAC.</param>
/// <param name="Detours">For each host, in request order: why it is not on-link; empty if it is.</param>
public sealed record Segment(string? LinkName, MacAddress Mac, ImmutableArray<string> Detours)
{
    /// <summary>The detour to a host that has no plain path.</summary>
    public const string Tunnelled = "it is reached only through WireGuard";

    /// <summary>No host is directly reachable, all for the same reason.</summary>
    public static Segment None(string reason, int hosts) => new(null, MacAddress.Zero, [.. Enumerable.Repeat(reason, hosts)]);
}
