using MeshNet.Contracts;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Checks the ping from one container to the other, once no other fault is found on the path.</summary>
internal static class PingCheck
{
    public static TraceStep Evaluate(TraceHalf half, TraceHalf? other)
    {
        (string node, Problem? fault) = half.Probe switch
        {
            { Small.Milliseconds: null } => Silence(half, other),
            { Full: { Milliseconds: null, PacketBytes: var bytes } } => (half.Node, TraceProblems.LargePingsLost.Raise(
                half.Own.Name, (peer: half.Peer.Name, container: half.Own.Name, bytes, advice: PathProblems.NarrowPathRemedy("the path's MTU")))),
            _ => (half.Node, null),
        };
        return TraceStep.Of(node, $"{half.Own.Name} pings {half.Peer.Name}", Describe(half.Probe!, half.Container.Mtu), fault);
    }

    private static string Describe(TraceProbe probe, int containerMtu) => string.Create(
        CultureInfo.InvariantCulture,
        $"{probe.Small.PacketBytes} bytes in {probe.Small.Milliseconds:0.0} ms, {probe.Full.PacketBytes} bytes in {probe.Full.Milliseconds:0.0} ms")
        + (probe.Full.PacketBytes < containerMtu ? " (the largest packet that fits this path)" : "");

    /// <summary>Locates a lost ping from the packet captures at both ends.</summary>
    private static (string Node, Problem Fault) Silence(TraceHalf half, TraceHalf? other)
    {
        string peer = half.Peer.Name;
        TraceHeard? there = other?.Probe?.Heard;
        return half.Probe!.Heard switch
        {
            { Asked: true, WasAnswered: false } when half.Peer.IsClient && !half.Peer.RefusesPings => (half.Peer.Node, TraceProblems.ClientSilent.Raise(peer, peer)),

            // Only the peer's own host knows whether it enforces policies.
            _ when (other?.Own ?? half.Peer).RefusesPings => (half.Peer.Node, TraceProblems.PingsDenied.Raise(peer, (peer, container: half.Own.Name))),
            { Asked: false } => Leaving(half),
            { WasAnswered: true } => Arriving(half),
            _ when other?.Container.IgnoresPings == true =>
                (other.Node, TraceProblems.PingsIgnored.Raise(peer, (container: peer, process: other.Container.ProcessId, setting: PingSwitch(half.Peer.Address)))),
            _ when there is { WasAsked: true, Answered: false, Asked: false } => Leaving(other!),
            _ when there is { WasAsked: true, Answered: false } => Arriving(other!),
            // Its own pings are answered, so packets pass both ways.
            _ when other?.Probe?.Small.Milliseconds is not null => Arriving(other),
            _ => Lost(half, other, there is { Answered: true }),
        };
    }

    private static (string Node, Problem Fault) Leaving(TraceHalf at) => Dropped(at, "sends to", FirewallRemedy.ForLeaving(at.Container.Rules, Enter(at), at.Peer.Address));

    private static (string Node, Problem Fault) Arriving(TraceHalf at) => Dropped(at, "gets from", FirewallRemedy.ForArriving(at.Container.Rules, Enter(at), at.Peer.Address));

    private static (string Node, Problem Fault) Dropped(TraceHalf at, string direction, string command) =>
        (at.Node, TraceProblems.ContainerFirewall.Raise(at.Own.Name, (container: at.Own.Name, direction, peer: at.Peer.Name, process: at.Container.ProcessId, command)));

    private static string PingSwitch(string address) =>
        address.Contains(':', StringComparison.Ordinal) ? "net.ipv6.icmp.echo_ignore_all" : "net.ipv4.icmp_echo_ignore_all";

    private static string Enter(TraceHalf at) => $"nsenter -t {at.Container.ProcessId} -n ";

    /// <param name="half">The report for the container that pinged.</param>
    /// <param name="other">Null if the other host did not respond.</param>
    /// <param name="isAnswer">The ping arrived, and its answer was lost.</param>
    private static (string Node, Problem Fault) Lost(TraceHalf half, TraceHalf? other, bool isAnswer)
    {
        string loss = isAnswer
            ? $"{half.Peer.Name} answers the pings of {half.Own.Name}, but the answers are lost"
            : $"pings from {half.Own.Name} do not arrive at {half.Peer.Name}";
        TraceHalf? filter = new[] { half, other }.FirstOrDefault(side => side?.Overlay.OtherTable.Length > 0);
        if (filter is not null)
        {
            string table = filter.Overlay.OtherTable;
            string command =
                ShellCommand.Of($"nsenter --net={filter.Overlay.Namespace} nft delete table {table.Split(' ')}");
            return (filter.Node, TraceProblems.ForeignTable.Raise(table, (loss, table, command)));
        }

        string network = half.Network.Name;
        return (half.Node, half.Overlay.IsDirect ? TraceProblems.DirectLost.Raise(network, (loss, network)) : TraceProblems.Unexplained.Raise(network, loss));
    }
}
