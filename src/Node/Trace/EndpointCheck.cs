using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;

namespace MeshNet.Node.Trace;

/// <summary>Checks a local container's setup: its own namespace, its bridge port, and the overlay behind it.</summary>
internal static class EndpointCheck
{
    /// <summary>A restart reconciles all kernel state, and drops no packet where that is already correct.</summary>
    public const string Restart = "systemctl restart meshnet";

    public static Finding? Container(TraceHalf half)
    {
        TraceContainer container = half.Container;
        TraceStation own = half.Own;
        string name = own.Name;
        string prefixLength = half.Network.Subnet.Split('/')[^1];
        string peerSubnet = half.Network.PeerSubnet.Length > 0 ? half.Network.PeerSubnet : half.Network.Subnet;
        string enter = $"nsenter -t {container.ProcessId} -n ip";
        // A container with NET_ADMIN chooses the names of its interfaces.
        string link = ShellCommand.Word(container.Interface);
        return container switch
        {
            { ProcessId: 0 } => Finding.Fix($"{name} is not running", ShellCommand.Of($"docker start {name}")),
            { IsPaused: true } => Finding.Fix($"{name} is paused, so its programs do not respond", ShellCommand.Of($"docker unpause {name}")),
            { Interface: "" } => Finding.Fix($"{name} has no interface on network {half.Network.Name}", ShellCommand.Of($"docker restart {name}")),
            { IsUp: false } => Finding.Fix($"{container.Interface} of {name} is down", $"{enter} link set {link} up"),
            _ when container.Mac != own.Mac && !half.Network.AllowsSpoofing => Finding.Fix(
                $"{container.Interface} of {name} has the MAC {container.Mac}, but the mesh knows it by {own.Mac}, so its frames are dropped as spoofed",
                $"{enter} link set {link} address {own.Mac}"),
            _ when !container.Addresses.Any(address => address.StartsWith($"{own.Address}/", StringComparison.Ordinal)) => Finding.Fix(
                $"{container.Interface} of {name} has lost its address {own.Address}",
                $"{enter} address add {own.Address}/{prefixLength} dev {link}"),
            { Usurped.Length: > 0 } => Finding.Fix(
                $"{name} has the address of {half.Peer.Name} itself, {half.Peer.Address}, and so talks to itself",
                $"{enter} address del {ShellCommand.Words(container.Usurped)}"),
            _ when container.Route != container.Interface => Finding.Fix(
                $"{name} has no route to {half.Peer.Address} over {container.Interface}: packets go {(container.Route.Length == 0 ? "nowhere" : $"out of {container.Route}")}",
                container.Detour.Length > 0
                    ? $"{enter} route del {ShellCommand.Words(container.Detour)}"
                    : $"{enter} route replace {peerSubnet} dev {link} src {own.Address}"),
            _ when container.FixedMac.Length > 0 && container.FixedMac != half.Peer.Mac => Finding.Fix(
                $"{name} has a static neighbour entry that maps {half.Peer.Address} to {container.FixedMac}, but {half.Peer.Name} has {half.Peer.Mac}",
                $"{enter} neigh del {half.Peer.Address} dev {link}"),
            _ when container.LinkMtu > 0 && half.Overlay.Port is { } port && container.LinkMtu != port.Mtu => Finding.Fix(
                $"{container.Interface} of {name} has an MTU of {container.LinkMtu} bytes, but its veth peer has {port.Mtu}: larger packets are lost",
                $"{enter} link set {link} mtu {port.Mtu}"),
            _ => null,
        };
    }

    public static Finding? Port(TraceHalf half)
    {
        string name = half.Own.Name;
        TraceOverlay overlay = half.Overlay;
        return Link(overlay.Bridge, $"the bridge of network {half.Network.Name}")
            ?? Link(overlay.Port, $"the port of {name}")
            ?? (overlay.LetsSpeak
                ? null
                : Finding.Fix($"the rules on the port of {name} drop what it sends from its own address {half.Own.Address} and MAC {half.Own.Mac}", Restart));
    }

    /// <summary>Compares the forwarding state for the peer with this host's replica and with that of the peer's host.</summary>
    /// <param name="half">The sending host's report.</param>
    /// <param name="other">The report of the peer's host; null if it did not respond.</param>
    public static Finding? Peer(TraceHalf half, TraceHalf? other)
    {
        TraceStation peer = half.Peer;
        TraceOverlay overlay = half.Overlay;
        if (peer.Error.Length > 0)
        {
            return Finding.Fix($"nothing is sent to {peer.Name}: {peer.Error}", "meshnet status");
        }

        if (other is not null && (peer.Address, peer.Mac, peer.Vtep) != (other.Own.Address, other.Own.Mac, other.Own.Vtep))
        {
            return Finding.Fix(
                $"{half.Node} knows {peer.Name} as {Place(peer)}, but {other.Node} says {Place(other.Own)}: the update has not been replicated yet", "meshnet doctor");
        }

        return half.Underlay is null ? null
            : Link(overlay.Vxlan, $"the VXLAN device of network {half.Network.Name}")
                ?? Entry("neighbour", peer.Address, overlay.Neighbour, peer.Mac)
                ?? Entry("FDB", peer.Mac, overlay.Vtep, half.Underlay.VtepOf(peer));

        Finding? Entry(string kind, string key, string actual, string wanted) =>
            actual == wanted ? null
            : actual.Length == 0 ? Finding.Fix($"there is no {kind} entry for {key}, so nothing reaches {peer.Name}: it should say {wanted}", Restart)
            : Finding.Fix($"the {kind} entry for {key} says {actual}, but {peer.Name} is at {wanted}", Restart);
    }

    private static string Place(TraceStation endpoint) => $"{endpoint.Address} ({endpoint.Mac}) behind {endpoint.Vtep}";

    private static Finding? Link(TraceLink? link, string what) => link switch
    {
        null => Finding.Fix($"{what} is missing", Restart),
        { IsUp: false } => Finding.Fix($"{what}, {link.Name}, is down", Restart),
        { IsOnBridge: false } => Finding.Fix($"{what}, {link.Name}, is not on its bridge", Restart),
        _ => null,
    };
}
