using MeshNet.Actors.Paths;
using MeshNet.Node.Contracts;
using MeshNet.Node.Firewall;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Doctor;

/// <summary>Checks each path between this host and another.</summary>
public static class PathCheck
{
    public static IEnumerable<Finding> Evaluate(PeerProbe peer, Ports ports, InputFilter input) => peer switch
    {
        { Status: "suspect" or "dead" } => [Unreachable(peer, ports) with { Code = MemberProblems.Unreachable.Code }],
        { Indirect: { Kind: PathSummary.None } path } => [new($"containers' packets have no path to {peer.Name}", path.Error) { Code = PathProblems.NoPath.Code }],
        { Indirect: not null } => [],
        _ => Plain(peer, ports, input),
    };

    private static IEnumerable<Finding> Plain(PeerProbe peer, Ports ports, InputFilter input)
    {
        if (peer.StreamRefusal is { } refusal)
        {
            yield return new($"no TCP connection to {peer.Name} ({peer.Address}): {refusal}; large messages do not get through", There(peer, new("tcp", ports.Gossip)));
        }

        foreach (Finding finding in peer.Paths is { Stream: true } paths ? Paths(peer, paths, ports, input) : [])
        {
            yield return finding;
        }

        if (peer is { StreamRefusal: null, Paths: { Stream: false } or { VxlanOut: null } })
        {
            yield return new($"the daemon of {peer.Name} did not report in time, so its UDP ports are not fully tested", "meshnet doctor", IsHarmless: true);
        }

        if (peer is { IsReachableInTunnel: false, StreamRefusal: null })
        {
            yield return new(
                $"{peer.Name} does not answer through WireGuard, which carries the packets of encrypted networks",
                (input.Cause is null ? "" : $"{input.Allow(peer.Address.Address, new InboundTraffic("udp", ports.Tunnel))} # ")
                    + $"allow UDP {ports.Tunnel} in and out on both hosts, and in any firewall between them")
            {
                Code = DataPathProblems.WireGuardBlocked.Code,
            };
        }

        if (peer.PacketBytesMax == 0)
        {
            yield return new(
                $"{peer.Name} ({peer.Address.Address}) does not answer pings, so the MTU of the path is unknown",
                "allow ICMP echo between the hosts",
                IsHarmless: peer.StreamRefusal is null);
        }
        else if (peer.PacketBytesMax < peer.PacketBytesWanted)
        {
            yield return new(
                $"packets of {peer.PacketBytesWanted} bytes do not reach {peer.Name}, but packets of {peer.PacketBytesMax} do: containers' large packets are dropped in transit",
                PathProblems.NarrowPathRemedy($"{peer.PacketBytesMax}"));
        }
    }

    /// <summary>One finding, because every other probe fails for the same cause. What still answers tells which cause it is.</summary>
    private static Finding Unreachable(PeerProbe peer, Ports ports)
    {
        string host = $"{peer.Name} ({peer.Address}) does not answer gossip datagrams; its status here is {peer.Status}";
        return peer switch
        {
            { Indirect: { Tunnelled: false, Error.Length: > 0 } } => new(host, peer.Indirect.Error),
            { UsesTcp: false } or { Indirect: not null } => new(
                host,
                $"check there that the daemon runs (systemctl status meshnet), and that both hosts reach UDP {ports.Gossip} of an open host; if it is gone for good, "
                + $"run '{ShellCommand.Of($"meshnet node rm {peer.Name}")}'"),
            { StreamRefusal: null } => new($"{host}. It accepts TCP connections, so a firewall drops UDP, or its daemon hangs", Open(ports)),
            { PacketBytesMax: > 0 } => new(
                $"{host}. It answers pings, but not TCP ({peer.StreamRefusal}), so its daemon is down or a firewall is in between",
                $"check there that the daemon runs (systemctl status meshnet), then {Open(ports)}"),
            _ => new(
                $"{host}. It answers neither pings nor TCP, so it is off or cut off",
                $"switch it on and check its network; if it is gone for good, run '{ShellCommand.Of($"meshnet node rm {peer.Name}")}'"),
        };
    }

    private static string Open(Ports ports) => $"allow {ports} in and out on both hosts, and in any firewall between them";

    /// <summary>The other host's doctor cannot tell that TCP does not arrive, and this one does not know that host's firewall.</summary>
    private static string There(PeerProbe peer, InboundTraffic traffic) => $"on {peer.Name}, run the one for its firewall: " + string.Join(
        ", or ", new[] { FirewallRemedy.Ufw, FirewallRemedy.Firewalld, "" }.Select(program => $"'{FirewallRemedy.Allow(new("", "") { Program = program }, [traffic])}'"));

    /// <summary>The daemons coordinated the probe with acknowledged messages, so a missing packet was dropped in transit.</summary>
    private static IEnumerable<Finding> Paths(PeerProbe peer, PathRow paths, Ports ports, InputFilter input)
    {
        const string Advice = "'nft list ruleset' shows the local rules; if none drops it, check the network between the hosts";
        (int Port, string Purpose, bool In, bool? Out, string Code)[] probes =
        [
            (ports.Gossip, "", paths.DatagramIn, paths.DatagramOut, ""),
            (ports.Vxlan, ", which carries the containers' packets,", paths.VxlanIn, paths.VxlanOut, DataPathProblems.VxlanBlocked.Code),
        ];
        foreach ((int port, string purpose, bool arrivesHere, bool? arrivesThere, string code) in probes)
        {
            if (!arrivesHere)
            {
                InboundTraffic traffic = new("udp", port) { Peer = $"{peer.Address.Address}" };
                Finding lost = FirewallCheck.Allow($"UDP {port} from {peer.Name}{purpose} does not arrive here: {Advice}", input, peer.Address.Address, traffic);
                yield return lost with { Code = code };
            }

            if (arrivesThere == false)
            {
                string repair = $"run 'meshnet doctor' on {peer.Name}, which prints the command for its firewall";
                yield return new($"UDP {port} from this host{purpose} does not arrive at {peer.Name}: {Advice}", repair) { Code = code };
            }
        }
    }
}
