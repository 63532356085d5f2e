using MeshNet.Actors.Diagnosis;
using MeshNet.Node.Contracts;
using MeshNet.Node.Underlay;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Doctor;

/// <summary>Checks each path between this host and another.</summary>
public static class PathCheck
{
    public static IEnumerable<Finding> Evaluate(PeerProbe peer, Ports ports) => peer switch
    {
        { Status: "suspect" or "dead" } => [Unreachable(peer, ports) with { Code = MemberProblems.Unreachable.Code }],
        { Indirect: { Kind: PathSummary.None } path } => [new($"containers' packets have no path to {peer.Name}", path.Error) { Code = PathProblems.NoPath.Code }],
        { Indirect: not null } => [],
        _ => Plain(peer, ports),
    };

    private static IEnumerable<Finding> Plain(PeerProbe peer, Ports ports)
    {
        if (peer.StreamRefusal is { } refusal)
        {
            yield return new($"no TCP connection to {peer.Name} ({peer.Address}): {refusal}; large messages do not get through", Open(ports));
        }

        foreach (Finding finding in peer.Paths is { Stream: true } paths ? Paths(peer, paths, ports) : [])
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
                $"allow UDP {ports.Tunnel} in and out on both hosts, and in any firewall between them")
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
                PathMtus.Remedy($"{peer.PacketBytesMax}"));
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

    /// <summary>The daemons coordinated the probe with acknowledged messages, so a missing packet was dropped in transit.</summary>
    private static IEnumerable<Finding> Paths(PeerProbe peer, PathRow paths, Ports ports)
    {
        if (!paths.DatagramIn)
        {
            yield return Lost($"UDP {ports.Gossip} from {peer.Name}", "here", $"iptables -I INPUT -p udp -s {peer.Address.Address} --dport {ports.Gossip} -j ACCEPT", isHere: true);
        }

        if (paths.DatagramOut == false)
        {
            yield return Lost($"UDP {ports.Gossip} from this host", $"at {peer.Name}", $"iptables -I INPUT -p udp --dport {ports.Gossip} -j ACCEPT", isHere: false);
        }

        if (!paths.VxlanIn)
        {
            Finding lost = Lost(
                $"UDP {ports.Vxlan} from {peer.Name}, which carries the containers' packets,",
                "here",
                $"iptables -I INPUT -p udp -s {peer.Address.Address} --dport {ports.Vxlan} -j ACCEPT",
                isHere: true);
            yield return lost with { Code = DataPathProblems.VxlanBlocked.Code };
        }

        if (paths.VxlanOut == false)
        {
            Finding lost = Lost(
                $"UDP {ports.Vxlan} from this host, which carries the containers' packets,",
                $"at {peer.Name}",
                $"iptables -I INPUT -p udp --dport {ports.Vxlan} -j ACCEPT",
                isHere: false);
            yield return lost with { Code = DataPathProblems.VxlanBlocked.Code };
        }
    }

    private static Finding Lost(string what, string where, string command, bool isHere) => new(
        $"{what} does not arrive {where}: 'nft list ruleset' shows the local rules; if none drops it, check the network between the hosts",
        isHere ? command : $"there: {command}")
    {
        Command = isHere ? command : "",
    };
}
