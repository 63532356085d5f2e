using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Checks a local container's setup: its own namespace, its bridge port, and the overlay behind it.</summary>
internal static class EndpointCheck
{
    public static Problem? Container(TraceHalf half)
    {
        TraceContainer inside = half.Container;
        (TraceStation own, TraceStation other) = (half.Own, half.Peer);
        (string container, string peer, string link, int process) = (own.Name, other.Name, inside.Interface, inside.ProcessId);
        string peerSubnet = half.Network.PeerSubnet.Length > 0 ? half.Network.PeerSubnet : half.Network.Subnet;
        string enter = $"nsenter -t {process} -n ip";
        return inside switch
        {
            { ProcessId: 0 } => TraceProblems.NotRunning.Raise(container, container),
            { IsPaused: true } => TraceProblems.Paused.Raise(container, container),
            { Interface: "" } => TraceProblems.NoInterface.Raise(container, (container, network: half.Network.Name)),
            { IsUp: false } => TraceProblems.InterfaceDown.Raise(container, (link, container, process)),
            _ when inside.Mac != own.Mac && !half.Network.AllowsSpoofing =>
                TraceProblems.MacChanged.Raise(container, (link, container, actual: inside.Mac, mac: own.Mac, process)),
            _ when !inside.Addresses.Any(address => address.StartsWith($"{own.Address}/", StringComparison.Ordinal)) =>
                TraceProblems.AddressLost.Raise(container, (link, container, address: own.Address, process, length: half.Network.Subnet.Split('/')[^1])),
            { Usurped.Length: > 0 } =>
                TraceProblems.AddressTaken.Raise(container, (container, peer, address: other.Address, command: $"{enter} address del {ShellCommand.Words(inside.Usurped)}")),
            _ when inside.Route != link => TraceProblems.NoRoute.Raise(container, (
                container, address: other.Address, link, where: inside.Route.Length == 0 ? "nowhere" : $"out of {inside.Route}",
                command: inside.Detour.Length > 0
                    ? $"{enter} route del {ShellCommand.Words(inside.Detour)}"
                    : $"{enter} route replace {peerSubnet} dev {ShellCommand.Word(link)} src {own.Address}")),
            _ when inside.FixedMac.Length > 0 && inside.FixedMac != other.Mac =>
                TraceProblems.StaticNeighbour.Raise(container, (container, address: other.Address, actual: inside.FixedMac, peer, mac: other.Mac, process, link)),
            _ when inside.LinkMtu > 0 && half.Overlay.Port is { } port && inside.LinkMtu != port.Mtu =>
                TraceProblems.MtuChanged.Raise(container, (link, container, mtu: inside.LinkMtu, peerMtu: port.Mtu, process)),
            _ => null,
        };
    }

    public static Problem? Port(TraceHalf half)
    {
        string container = half.Own.Name;
        TraceOverlay overlay = half.Overlay;
        return Link(overlay.Bridge, $"the bridge of network {half.Network.Name}")
            ?? Link(overlay.Port, $"the port of {container}")
            ?? (overlay.LetsSpeak ? null : TraceProblems.PortRules.Raise(container, (container, address: half.Own.Address, mac: half.Own.Mac)));
    }

    /// <summary>Compares the forwarding state for the peer with this host's replica and with that of the peer's host.</summary>
    /// <param name="half">The sending host's report.</param>
    /// <param name="other">The report of the peer's host; null if it did not respond.</param>
    public static Problem? Peer(TraceHalf half, TraceHalf? other)
    {
        TraceStation peer = half.Peer;
        TraceOverlay overlay = half.Overlay;
        string container = peer.Name;
        if (peer.Error.Length > 0)
        {
            return TraceProblems.PeerWithheld.Raise(container, (container, reason: peer.Error));
        }

        if (other is not null && (peer.Address, peer.Mac, peer.Vtep) != (other.Own.Address, other.Own.Mac, other.Own.Vtep))
        {
            return TraceProblems.NotReplicated.Raise(container, (host: half.Node, container, known: Place(peer), owner: other.Node, actual: Place(other.Own)));
        }

        return half.Underlay is null ? null
            : Link(overlay.Vxlan, $"the VXLAN device of network {half.Network.Name}")
                ?? Entry("neighbour", peer.Address, overlay.Neighbour, peer.Mac)
                ?? Entry("FDB", peer.Mac, overlay.Vtep, half.Underlay.VtepOf(peer));

        Problem? Entry(string kind, string key, string actual, string right) =>
            actual == right ? null
            : actual.Length == 0 ? TraceProblems.EntryMissing.Raise(container, (kind, key, container, right))
            : TraceProblems.EntryWrong.Raise(container, (kind, key, actual, container, right));
    }

    private static string Place(TraceStation endpoint) => $"{endpoint.Address} ({endpoint.Mac}) behind {endpoint.Vtep}";

    private static Problem? Link(TraceLink? link, string what) => link switch
    {
        null => TraceProblems.LinkBroken.Raise(what, (link: what, state: "missing")),
        { IsUp: true, IsOnBridge: true } => null,
        _ => TraceProblems.LinkBroken.Raise(what, (link: $"{what}, {link.Name},", state: link.IsUp ? "not on its bridge" : "down")),
    };
}
