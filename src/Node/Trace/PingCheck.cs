using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;
using MeshNet.Node.Firewall;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Trace;

/// <summary>Checks the ping from one container to the other, once no other fault is found on the path.</summary>
internal static class PingCheck
{
    public static TraceStep Evaluate(TraceHalf half, TraceHalf? other)
    {
        (string node, Finding? fault) = half.Probe switch
        {
            { Small.Milliseconds: null } => Silence(half, other),
            { Full: { Milliseconds: null, PacketBytes: var bytes } } => (half.Node, new(
                $"{half.Peer.Name} answers small pings from {half.Own.Name}, but none of {bytes} bytes",
                PathProblems.NarrowPathRemedy("the path's MTU"))),
            _ => (half.Node, null),
        };
        return new(node, $"{half.Own.Name} pings {half.Peer.Name}", Describe(half.Probe!), fault);
    }

    private static string Describe(TraceProbe probe) => string.Create(
        CultureInfo.InvariantCulture,
        $"{probe.Small.PacketBytes} bytes in {probe.Small.Milliseconds:0.0} ms, {probe.Full.PacketBytes} bytes in {probe.Full.Milliseconds:0.0} ms");

    /// <summary>Locates a lost ping from the packet captures at both ends.</summary>
    private static (string Node, Finding Fault) Silence(TraceHalf half, TraceHalf? other)
    {
        string peer = half.Peer.Name;
        TraceHeard? there = other?.Probe?.Heard;
        return half.Probe!.Heard switch
        {
            // Only the peer's own host knows whether it enforces policies.
            _ when (other?.Own ?? half.Peer).RefusesPings => (half.Node, new(
                $"{peer} denies pings from {half.Own.Name}, by its label or its network's icc=false, so the path cannot be probed",
                ShellCommand.Of($"meshnet policy explain {half.Own.Name} {peer} PORT"))),
            { Asked: false } => Leaving(half),
            { WasAnswered: true } => Arriving(half),
            _ when other?.Container.IgnoresPings == true => (other.Node, Finding.Fix(
                $"{peer} ignores all pings, so the path to it cannot be probed",
                $"{Enter(other)}sysctl -w {PingSwitch(half.Peer.Address)}=0")),
            _ when there is { WasAsked: true, Answered: false, Asked: false } => Leaving(other!),
            _ when there is { WasAsked: true, Answered: false } => Arriving(other!),
            // Its own pings are answered, so packets pass both ways.
            _ when other?.Probe?.Small.Milliseconds is not null => Arriving(other),
            _ => Lost(half, other, there is { Answered: true }),
        };
    }

    private static (string Node, Finding Fault) Leaving(TraceHalf at) => (at.Node, Finding.Fix(
        $"firewall rules in {at.Own.Name} drop what it sends to {at.Peer.Name}: {Shown(at)}",
        FirewallRemedy.ForLeaving(at.Container.Rules, Enter(at), at.Peer.Address)));

    private static (string Node, Finding Fault) Arriving(TraceHalf at) => (at.Node, Finding.Fix(
        $"firewall rules in {at.Own.Name} drop what it gets from {at.Peer.Name}: {Shown(at)}",
        FirewallRemedy.ForArriving(at.Container.Rules, Enter(at), at.Peer.Address)));

    private static string Shown(TraceHalf at) => $"'{Enter(at)}nft list ruleset' shows them";

    private static string PingSwitch(string address) =>
        address.Contains(':', StringComparison.Ordinal) ? "net.ipv6.icmp.echo_ignore_all" : "net.ipv4.icmp_echo_ignore_all";

    private static string Enter(TraceHalf at) => $"nsenter -t {at.Container.ProcessId} -n ";

    /// <param name="half">The report for the container that pinged.</param>
    /// <param name="other">Null if the other host did not respond.</param>
    /// <param name="isAnswer">The ping arrived, and its answer was lost.</param>
    private static (string Node, Finding Fault) Lost(TraceHalf half, TraceHalf? other, bool isAnswer)
    {
        string lost = isAnswer
            ? $"{half.Peer.Name} answers the pings of {half.Own.Name}, but the answers are lost"
            : $"pings from {half.Own.Name} do not arrive at {half.Peer.Name}";
        TraceHalf? filter = new[] { half, other }.FirstOrDefault(side => side?.Overlay.OtherTable.Length > 0);
        if (filter is not null)
        {
            return (filter.Node, Finding.Fix(
                $"{lost}, and the network's namespace has foreign nftables rules: table {filter.Overlay.OtherTable}",
                $"nsenter --net={filter.Overlay.Namespace} nft delete table {filter.Overlay.OtherTable}"));
        }

        return (half.Node, half.Overlay.IsDirect
            ? new(
                $"{lost}: something between the hosts drops packets with containers' addresses, as many clouds do",
                $"allow such packets on the network between the hosts, or create network {half.Network.Name} without -o mode=direct")
            : Finding.Fix($"{lost}, although no fault was found on the path", EndpointCheck.Restart));
    }
}
