using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;
using MeshNet.Node.Firewall;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Trace;

/// <summary>Checks the underlay path between two hosts, one direction at a time.</summary>
internal static class UnderlayCheck
{
    public static string Describe(TraceUnderlay underlay, TraceStation peer)
    {
        string gateway = underlay.Gateway.Length > 0 ? $" via {underlay.Gateway}" : "";
        string size = underlay.PacketBytesMax is { } bytes ? $"packets of {bytes} bytes pass" : "it answers no pings";
        string tunnel = underlay.Tunnel switch
        {
            null => "",
            { Agreed: { } time } => string.Create(CultureInfo.InvariantCulture, $"; encrypted, last handshake at {time:T}"),
            _ => "; encrypted, no handshake yet",
        };
        string path = $"{underlay.Path}";
        return underlay.IsTunnelled ? $"{(path.Length > 0 ? path : "inside WireGuard")}{tunnel}"
            : $"{underlay.Source} to {underlay.VtepOf(peer)} over {underlay.Interface}{gateway}; {size}{tunnel}{(path.Length > 0 ? $"; {path}" : "")}";
    }

    /// <summary>Finds a fault on the sending host.</summary>
    /// <param name="half">The sending host's report.</param>
    /// <param name="other">Null if the other host did not respond.</param>
    public static Finding? Leave(TraceHalf half, TraceHalf? other)
    {
        TraceUnderlay underlay = half.Underlay!;
        string host = underlay.IsTunnelled ? half.Peer.Node : $"{half.Peer.Node} ({underlay.VtepOf(half.Peer)})";
        return underlay switch
        {
            { Path: { Kind: PathSummary.None } path } when half.Probe?.Small.Milliseconds is null => new($"{half.Node} has no path to {host}", path.Error),
            { DownInterface.Length: > 0 } => Finding.Fix(
                $"{underlay.DownInterface} of {half.Node}, which has its address {underlay.Vtep}, is down", $"ip link set {underlay.DownInterface} up"),
            { Interface: "", Detour.Length: > 0 } => Finding.Fix($"{half.Node} has a route that rejects packets for {host}", $"ip route del {underlay.Detour}"),
            { Interface: "" } => new($"{half.Node} has no route to {host}", "see 'ip route', and add the route to that host"),
            { Tunnel.Answers: null } => new(
                $"{half.Node} has no tunnel to {host}: WireGuard is missing on one of the two, or could not be set up",
                $"see 'meshnet status', and the same on {half.Peer.Node}"),
            { LetsOut: false } => Finding.Fix(
                $"firewall rules on {half.Node} drop UDP {underlay.VxlanPort} to {host}, which carries the containers' packets: 'nft list ruleset' shows them",
                FirewallRemedy.ForLeaving(underlay.Rules, "", underlay.VtepOf(half.Peer), underlay.VxlanPort)),
            // Arrive reports this, at the receiving host.
            _ when DropsAll(half) || DropsAll(other) => null,
            { PacketBytesMax: null, Paths.Stream: false, Detour.Length: > 0 } => Finding.Fix(
                $"{host} cannot be reached from {half.Node}, where a route overrides the link that they share", $"ip route del {underlay.Detour}"),
            { PacketBytesMax: null, Paths.Stream: false, FixedNeighbour.Length: > 0 } => Finding.Fix(
                $"{host} cannot be reached from {half.Node}, which has a static neighbour entry for the next hop", $"ip neigh del {underlay.FixedNeighbour}"),
            { PacketBytesMax: null, Paths.Stream: false } => new(
                $"{host} cannot be reached from {half.Node}: it answers neither pings nor connections",
                $"check that {half.Peer.Node} is up, and the network between the two; the same 'meshnet trace' there checks its own firewall"),
            { PacketBytesMax: { } bytes } when bytes < underlay.PacketBytesWanted => new(
                $"packets of {underlay.PacketBytesWanted} bytes do not reach {host}, but packets of {bytes} do: containers' large packets are dropped in transit",
                PathProblems.NarrowPathRemedy($"{bytes}")),
            _ => null,
        };
    }

    /// <summary>Finds a fault on the receiving host, from either host's report.</summary>
    /// <param name="from">The sender's report; null if it did not respond.</param>
    /// <param name="to">The receiver's report, or null.</param>
    public static Finding? Arrive(TraceHalf? from, TraceHalf? to)
    {
        (string sender, string address) = from is null ? (to!.Peer.Node, to.Underlay!.VtepOf(to.Peer)) : (from.Node, from.Underlay!.Vtep);
        if (to?.Underlay is { LetsPeerIn: false, Tunnel: null })
        {
            return Finding.Fix(
                $"{to.Node} refuses VXLAN packets from {sender}: its rules do not have {address} among the members' addresses", EndpointCheck.Restart);
        }

        if (DropsAll(to))
        {
            return Finding.Fix(
                $"firewall rules on {to!.Node} drop all packets from {sender} ({address}): 'nft list ruleset' shows them",
                FirewallRemedy.ForArriving(to.Underlay!.Rules, "", address));
        }

        TraceHalf report = from ?? to!;
        int port = report.Underlay!.VxlanPort;
        if (report.Underlay.IsTunnelled)
        {
            return report is { Underlay.Tunnel.Answers: false, Probe.Small.Milliseconds: null }
                ? new($"{report.Peer.Node} does not answer {report.Node} inside WireGuard", "run 'meshnet doctor' on both hosts, and on their relay if they have one")
                : null;
        }

        if (report.Underlay.Tunnel is { } tunnel)
        {
            // A ping needs both directions, so which of them is closed is not known.
            return tunnel.Answers == false && report.Probe is { Small.Milliseconds: null }
                ? Finding.Fix(
                    $"UDP {port} from {sender}, by which WireGuard carries the containers' packets, is lost in transit to {to?.Node ?? report.Peer.Node}, or its answers "
                    + "are: 'nft list ruleset' on both hosts shows their rules; if none drops it, check the network between them",
                    FirewallRemedy.ForArriving(to?.Underlay?.Rules, "", address, port))
                : null;
        }

        bool isLost = from?.Underlay?.Paths is { VxlanOut: false } || to?.Underlay?.Paths is { Stream: true, VxlanIn: false };
        return isLost
            ? Finding.Fix(
                $"UDP {port} from {sender}, which carries the containers' packets, does not arrive at {to?.Node ?? from!.Peer.Node}: "
                + "'nft list ruleset' there shows its rules; if none drops it, check the network between the hosts",
                FirewallRemedy.ForArriving(to?.Underlay?.Rules, "", address, port))
            : null;
    }

    /// <summary>Echo replies reach the host's interface but not its sockets.</summary>
    private static bool DropsAll(TraceHalf? half) =>
        half?.Underlay is { PacketBytesMax: null, Paths.Stream: false, Heard.WasAnswered: true };
}
