using MeshNet.Node.Contracts;

namespace MeshNet.Node.Doctor;

/// <summary>Checks each path between this host and another.</summary>
public static class PathCheck
{
    public static IEnumerable<Finding> Evaluate(PeerPath peer, Ports ports)
    {
        string open = $"allow {ports} in and out on both hosts, and in any firewall between them";
        if (peer.Status is "suspect" or "dead")
        {
            yield return new(
                $"{peer.Name} ({peer.Address}) does not answer gossip datagrams; its status here is {peer.Status}",
                $"check there that the daemon runs (systemctl status meshnet), then {open}");
        }

        if (peer.StreamRefusal is { } refusal)
        {
            yield return new($"no TCP connection to {peer.Name} ({peer.Address}): {refusal}; large messages do not get through", open);
        }

        foreach (Finding finding in peer.Paths is { Stream: true } paths ? Paths(peer, paths, ports) : [])
        {
            yield return finding;
        }

        if (peer is { IsReachableInTunnel: false, StreamRefusal: null })
        {
            yield return new(
                $"{peer.Name} does not answer through WireGuard, which carries the packets of encrypted networks",
                $"allow UDP {ports.Tunnel} in and out on both hosts, and in any firewall between them");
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
                $"set meshnet.driver.underlay-mtu = {peer.PacketBytesMax} in /etc/meshnet/meshnet.conf on every host and restart meshnet, or raise the MTU of the path");
        }
    }

    /// <summary>The daemons coordinated the probe over TCP, so a missing packet was dropped in transit.</summary>
    private static IEnumerable<Finding> Paths(PeerPath peer, PathRow paths, Ports ports)
    {
        if (!paths.DatagramIn)
        {
            yield return Lost($"UDP {ports.Gossip} from {peer.Name}", "here", $"iptables -I INPUT -p udp -s {peer.Address.Address} --dport {ports.Gossip} -j ACCEPT");
        }

        if (paths.DatagramOut == false)
        {
            yield return Lost($"UDP {ports.Gossip} from this host", $"at {peer.Name}", $"there: iptables -I INPUT -p udp --dport {ports.Gossip} -j ACCEPT");
        }

        if (!paths.VxlanIn)
        {
            yield return Lost(
                $"UDP {ports.Vxlan} from {peer.Name}, which carries the containers' packets,",
                "here",
                $"iptables -I INPUT -p udp -s {peer.Address.Address} --dport {ports.Vxlan} -j ACCEPT");
        }

        if (paths.VxlanOut == false)
        {
            yield return Lost(
                $"UDP {ports.Vxlan} from this host, which carries the containers' packets,",
                $"at {peer.Name}",
                $"there: iptables -I INPUT -p udp --dport {ports.Vxlan} -j ACCEPT");
        }
    }

    private static Finding Lost(string what, string where, string repair) => new(
        $"{what} does not arrive {where}: 'nft list ruleset' shows the local rules; if none drops it, check the network between the hosts", repair);
}
