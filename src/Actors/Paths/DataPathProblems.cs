namespace MeshNet.Actors.Paths;

public static class DataPathProblems
{
    public static readonly ProblemType<(string port, string where)> VxlanBlocked = new(
        "port-blocked",
        Severity.Critical,
        "containers' packets (VXLAN, UDP {port}) are dropped {where}, although gossip gets through", Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(5),
        Help = "A firewall on one of the hosts, or between them, drops the port of VXLAN, WireGuard or gossip. "
            + "Doctor prints the rule that opens it. A WireGuard handshake needs both directions, so a one-way drop "
            + "soon shows as both, and nothing is sent in clear. See "
            + "/usr/share/doc/meshnet/docs/operations/firewall.md.",
    };

    public static readonly ProblemType<(string port, string where)> WireGuardBlocked = new(
        VxlanBlocked,
        "packets of encrypted networks (WireGuard, UDP {port}) are dropped {where}, although gossip gets through",
        Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(5),
    };

    public static readonly ProblemType<string> DirectBlocked = new(
        "direct-path-blocked",
        Severity.Critical,
        "packets of direct and routed networks are dropped {where}: allow containers' addresses on the network between the hosts, or recreate the networks without -o mode",
        Remedy.Inspect("meshnet network ls"))
    {
        Delay = TimeSpan.FromSeconds(5),
        MessageHasAdvice = true,
        Help = "A switch or cloud accepts only the hosts' own addresses: disable its source/destination check or port security. See "
            + "/usr/share/doc/meshnet/docs/guides/direct-and-routed.md.",
    };

    public static readonly ProblemType<(string container, string network)> Spoofing = new(
        "spoofed-frames-dropped",
        Severity.Warning,
        "the anti-spoofing filter drops frames of container {container} on network {network}: it sends from a MAC or address that is not its own, or acts as a router or DHCP "
            + "server. If that is intended, give it and its peers a network with -o spoofing=allow. "
            + "A few drops are harmless just after 'docker network connect'",
        Remedy.Inspect("docker inspect {container}"))
    {
        MessageHasAdvice = true,
        Help = "This is typical for keepalived, VPN gateways and nested containers. The problem ends about a minute after the last dropped frame."
            + " On a single-interface network, one short burst is only a notice, because a moved default route"
            + " usually costs a few frames.",
    };
}
