using MeshNet.Contracts;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Checks each path between this host and another.</summary>
public static class PathCheck
{
    public static IEnumerable<Problem> Evaluate(PeerProbe peer, Ports ports, InputFilter input) => peer switch
    {
        { Status: "suspect" or "dead" } => [Unreachable(peer, ports)],
        { Indirect: { Kind: PathSummary.None } path } => [DoctorProblems.NoPath.Raise(peer.Name, (host: peer.Name, advice: path.Error))],
        { Indirect: not null } => [],
        _ => Plain(peer, ports, input),
    };

    private static IEnumerable<Problem> Plain(PeerProbe peer, Ports ports, InputFilter input)
    {
        string host = peer.Name;
        if (peer.StreamRefusal is { } error)
        {
            yield return DoctorProblems.GossipTcpBlocked.Raise(host, (host, address: peer.Address, error, commands: ForEveryFirewall(new("tcp", ports.Gossip))));
        }

        // A daemon that has not reported may not have sent its packets either.
        PathRow? reported = peer.Paths is { Stream: true, VxlanOut: not null } ? peer.Paths : null;
        foreach (Problem problem in reported is null ? [] : Paths(peer, reported, ports, input))
        {
            yield return problem;
        }

        if (peer is { StreamRefusal: null, Paths: { Stream: false } or { VxlanOut: null } })
        {
            yield return DoctorProblems.PeerLate.Raise(host, host);
        }

        if (peer is { IsReachableInTunnel: false, StreamRefusal: null })
        {
            string command = input.Cause is null ? "" : $"{input.Allow(peer.Address.Address, new InboundTraffic("udp", ports.Tunnel))} # ";
            yield return DoctorProblems.TunnelSilent.Raise(host, (host, command, port: ports.Tunnel));
        }

        if (peer.PacketBytesMax == 0)
        {
            Problem silent = DoctorProblems.PingsBlocked.Raise(host, (host, at: $"{peer.Address.Address}"));
            yield return peer.StreamRefusal is null ? silent.AsNotice() : silent;
        }
        else if (peer.PacketBytesMax is { } bytes && bytes < peer.PacketBytesWanted)
        {
            yield return DoctorProblems.NarrowPath.Raise(host, (wanted: peer.PacketBytesWanted, host, bytes, advice: PathProblems.NarrowPathRemedy($"{bytes}")));
        }
    }

    /// <summary>One problem, because every other probe fails for the same cause. What still answers tells which cause it is.</summary>
    private static Problem Unreachable(PeerProbe peer, Ports ports)
    {
        (string host, IPEndPoint address, string status) = (peer.Name, peer.Address, peer.Status);
        string command = ShellCommand.Of($"meshnet node rm {host}");
        return peer switch
        {
            { Indirect: { Tunnelled: false, Error.Length: > 0 } } => DoctorProblems.PeerWithoutPath.Raise(host, (host, address, status, advice: peer.Indirect.Error)),
            { UsesTcp: false } or { Indirect: not null } => DoctorProblems.PeerBehindNatSilent.Raise(host, (host, address, status, port: ports.Gossip, command)),
            { StreamRefusal: null } => DoctorProblems.PeerAnswersTcp.Raise(host, (host, address, status, ports)),
            { PacketBytesMax: > 0 } => DoctorProblems.PeerAnswersPings.Raise(host, (host, address, status, error: peer.StreamRefusal, ports)),
            _ => DoctorProblems.PeerOff.Raise(host, (host, address, status, command)),
        };
    }

    /// <summary>This host does not know which program manages the other host's firewall.</summary>
    private static string ForEveryFirewall(InboundTraffic traffic) => string.Join(
        ", or ", new[] { FirewallRemedy.Ufw, FirewallRemedy.Firewalld, "" }.Select(program => $"'{FirewallRemedy.Allow(new("", "") { Program = program }, [traffic])}'"));

    /// <summary>The daemons coordinated the probe with acknowledged messages, so a missing packet was dropped in transit.</summary>
    private static IEnumerable<Problem> Paths(PeerProbe peer, PathRow paths, Ports ports, InputFilter input)
    {
        string host = peer.Name;
        Problem?[] lost =
        [
            paths.DatagramIn ? null : Inbound(DoctorProblems.GossipLostInbound, ports.Gossip),
            paths.DatagramOut != false ? null
                : peer.IsGossipDroppedHere ? DroppedHere(DoctorProblems.GossipDroppedHere, ports.Gossip)
                : Outbound(DoctorProblems.GossipLostOutbound, ports.Gossip),
            paths.VxlanIn ? null : Inbound(DoctorProblems.VxlanLostInbound, ports.Vxlan),
            paths.VxlanOut != false ? null
                : peer.IsVxlanDroppedHere ? DroppedHere(DoctorProblems.VxlanDroppedHere, ports.Vxlan)
                : Outbound(DoctorProblems.VxlanLostOutbound, ports.Vxlan),
        ];
        return lost.OfType<Problem>();

        Problem DroppedHere(ProblemType<(int port, string host, string command)> type, int port) => FirewallCheck.Lasting(
            type.Raise(host, (port, host, command: FirewallRemedy.ForLeaving(input.For(peer.Address.Address), "", $"{peer.Address.Address}", port))), input);

        Problem Outbound(ProblemType<(int port, string host, string commands)> type, int port) => type.Raise(host, (port, host, commands: ForEveryFirewall(new("udp", port))));

        Problem Inbound(ProblemType<(int port, string host, string command)> type, int port) => FirewallCheck.Lasting(
            type.Raise(host, (port, host, command: input.Allow(peer.Address.Address, new InboundTraffic("udp", port) { Peer = $"{peer.Address.Address}" }))), input);
    }
}
