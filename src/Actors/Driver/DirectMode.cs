namespace MeshNet.Actors.Driver;

/// <summary>Which hosts a network in direct mode sends to without VXLAN. The others it reaches through VXLAN.</summary>
/// <param name="LinkName">This host's interface on the segment; null where it is on none.</param>
/// <param name="Mac">Of that interface.</param>
/// <param name="Peers">The hosts of the network's other containers, in the order of their ids.</param>
public sealed record DirectMode(string? LinkName, MacAddress Mac, ImmutableArray<DirectPeer> Peers)
{
    /// <param name="reached">The hosts of the network's other containers.</param>
    /// <param name="survey">Asks the kernel about them.</param>
    public static DirectMode Of(NodeRecord self, ImmutableArray<NodeRecord> reached, Func<NodeRecord, ImmutableArray<NodeRecord>, Segment> survey)
    {
        ImmutableArray<NodeRecord> hosts = [.. reached.DistinctBy(host => host.Vtep)];
        Segment segment = survey(self, hosts);
        string own = segment.LinkName is null || self.Mac == segment.Mac ? "" : "the other hosts have not been told this host's MAC yet";
        return new(segment.LinkName, segment.Mac, [.. hosts.Select((host, index) => new DirectPeer(host.Name, host.Vtep, host.Mac, Error(host, index)))]);

        string Error(NodeRecord host, int index) =>
            segment.Detours[index].Length > 0 ? segment.Detours[index]
            : host.Mac is null ? "it has not told its MAC: its version is an earlier one, or its underlay is not Ethernet"
            : own;
    }

    public bool Equals(DirectMode? other) =>
        other is not null && LinkName == other.LinkName && Mac == other.Mac && Peers.AsSpan().SequenceEqual(other.Peers.AsSpan());

    public override int GetHashCode() => HashCode.Combine(LinkName, Mac, Peers.Length);
}

/// <summary>A host of a network in direct mode.</summary>
/// <param name="Name">The host's, for people.</param>
/// <param name="Vtep">Its underlay address.</param>
/// <param name="Mac">Of the interface that has this address; null where it is not known.</param>
/// <param name="Error">Why packets to it go through VXLAN, as a sentence about it; empty when they do not.</param>
public sealed record DirectPeer(string Name, IPAddress Vtep, MacAddress? Mac, string Error)
{
    public bool IsReached => Error.Length == 0;
}
