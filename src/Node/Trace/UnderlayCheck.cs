using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;

namespace MeshNet.Node.Trace;

/// <summary>Judges the way between two hosts, one direction at a time.</summary>
internal static class UnderlayCheck
{
    public static string Describe(TraceUnderlay underlay, TraceStation peer)
    {
        string gateway = underlay.Gateway.Length > 0 ? $" by {underlay.Gateway}" : "";
        string size = underlay.PacketBytesMax is { } bytes ? $"packets of {bytes} bytes pass" : "it answers no pings";
        string tunnel = underlay.Tunnel switch
        {
            null => "",
            { Agreed: { } time } => string.Create(CultureInfo.InvariantCulture, $"; encrypted, keys agreed at {time:T}"),
            _ => "; encrypted, no keys agreed yet",
        };
        return $"{underlay.Source} to {peer.Vtep} over {underlay.Interface}{gateway}; {size}{tunnel}";
    }

    /// <summary>What is wrong on the side of the host that sends.</summary>
    /// <param name="half">That host's.</param>
    /// <param name="other">Null when the other host said nothing.</param>
    public static Finding? Leave(TraceHalf half, TraceHalf? other)
    {
        TraceUnderlay underlay = half.Underlay!;
        string host = $"{half.Peer.Node} ({half.Peer.Vtep})";
        return underlay switch
        {
            { DownInterface.Length: > 0 } => new(
                $"{underlay.DownInterface} of {half.Node}, which has its address {underlay.Vtep}, is down", $"ip link set {underlay.DownInterface} up"),
            { Interface: "", Detour.Length: > 0 } => new($"{half.Node} has a route that refuses what is for {host}", $"ip route del {underlay.Detour}"),
            { Interface: "" } => new($"{half.Node} has no route to {host}", "see 'ip route', and add the route to that host"),
            { Tunnel.Answers: null } => new(
                $"{half.Node} has no tunnel to {host}: WireGuard is missing on one of the two, or could not be set up",
                $"see 'meshnet status', and the same on {half.Peer.Node}"),
            { LetsOut: false } => new(
                $"rules of {half.Node} itself drop UDP {underlay.VxlanPort} to {host}, which carries the containers' packets: 'nft list ruleset' shows them",
                FirewallRemedy.ForLeaving(underlay.Rules, "", half.Peer.Vtep, underlay.VxlanPort)),
            // That is told where what is sent arrives.
            _ when DropsAll(half) || DropsAll(other) => null,
            { PacketBytesMax: null, Paths.Stream: false, Detour.Length: > 0 } => new(
                $"{host} cannot be reached from {half.Node}, which has a route of its own to it although they are on one link", $"ip route del {underlay.Detour}"),
            { PacketBytesMax: null, Paths.Stream: false, FixedNeighbour.Length: > 0 } => new(
                $"{host} cannot be reached from {half.Node}, where somebody has set the MAC of the next hop by hand", $"ip neigh del {underlay.FixedNeighbour}"),
            { PacketBytesMax: null, Paths.Stream: false } => new(
                $"{host} cannot be reached from {half.Node}: it answers neither pings nor connections",
                $"see whether {half.Peer.Node} is on, and what is between the two; the same 'meshnet trace' there sees whether its own rules are in the way"),
            { PacketBytesMax: { } bytes } when bytes < underlay.PacketBytesWanted => new(
                $"packets of {underlay.PacketBytesWanted} bytes do not reach {host}, but packets of {bytes} do: containers' large packets are lost on the way",
                $"set meshnet.driver.underlay-mtu = {bytes} in /etc/meshnet/meshnet.conf on every host and 'systemctl reload meshnet', or raise the MTU of the path"),
            _ => null,
        };
    }

    /// <summary>What is wrong on the side of the host that receives, by what either says.</summary>
    /// <param name="from">Of the host that sends; null when it said nothing.</param>
    /// <param name="to">Of the other; likewise.</param>
    public static Finding? Arrive(TraceHalf? from, TraceHalf? to)
    {
        (string sender, string address) = from is null ? (to!.Peer.Node, to.Peer.Vtep) : (from.Node, from.Underlay!.Vtep);
        if (to?.Underlay is { LetsPeerIn: false, Tunnel: null })
        {
            return new(
                $"{to.Node} refuses VXLAN packets from {sender}: its rules do not have {address} among the members' addresses", EndpointCheck.Restart);
        }

        if (DropsAll(to))
        {
            return new(
                $"rules of {to!.Node} drop all that {sender} ({address}) sends it: 'nft list ruleset' shows them",
                FirewallRemedy.ForArriving(to.Underlay!.Rules, "", address));
        }

        TraceHalf told = from ?? to!;
        int port = told.Underlay!.VxlanPort;
        if (told.Underlay.Tunnel is { } tunnel)
        {
            // A ping needs both directions, so which of them is closed is not known.
            return tunnel.Answers == false && told.Probe is { Small.Milliseconds: null }
                ? new(
                    $"UDP {port} from {sender}, by which WireGuard carries the containers' packets, is lost on the way to {to?.Node ?? told.Peer.Node}, or its answers "
                    + "are: 'nft list ruleset' on both hosts shows what filters, if it is not the network between them",
                    FirewallRemedy.ForArriving(to?.Underlay?.Rules, "", address, port))
                : null;
        }

        bool isLost = from?.Underlay?.Paths is { VxlanOut: false } || to?.Underlay?.Paths is { Stream: true, VxlanIn: false };
        return isLost
            ? new(
                $"UDP {port} from {sender}, which carries the containers' packets, does not arrive at {to?.Node ?? from!.Peer.Node}: "
                + "'nft list ruleset' there shows what filters, if it is not the network between the hosts",
                FirewallRemedy.ForArriving(to?.Underlay?.Rules, "", address, port))
            : null;
    }

    /// <summary>The answers to its pings come as far as its interface, and no further.</summary>
    private static bool DropsAll(TraceHalf? half) =>
        half?.Underlay is { PacketBytesMax: null, Paths.Stream: false, Heard.WasAnswered: true };
}
