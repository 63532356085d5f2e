namespace MeshNet.Actors.Firewall;

public static class FirewallProblems
{
    public static readonly ProblemType<NoValues> DockerRulesMissing = new(
        "docker-firewall-missing",
        Severity.Critical,
        "Docker's firewall rules are missing, so containers on docker_gwbridge and its other bridges may lack egress and published ports",
        Remedy.Fix("systemctl restart docker"))
    {
        Delay = RepairTime,
        Help = "`iptables -F` or `nft flush ruleset` deleted them. MeshNet restores its own rules, but Docker writes its rules only when it starts.",
    };

    public static readonly ProblemType<string> EgressBlocked = new(
        "egress-blocked", Severity.Critical, "the host's firewall drops what containers on {bridge} send to the outside", Remedy.Inspect("nft list ruleset"))
    {
        Delay = RepairTime,
        Help = "A probe packet was lost. Accept the bridge in every forward chain that drops by default. If you restrict egress on purpose, accept UDP to "
            + "203.0.113.252/30: probe packets never leave the host.",
    };

    public static readonly ProblemType<string> FirewalldBlocks = new(
        "firewalld-blocks-egress",
        Severity.Critical,
        "firewalld rejects what containers on {bridge} send to the outside",
        Remedy.Fix("firewall-cmd --permanent --zone=trusted --add-interface={bridge} && firewall-cmd --reload"))
    {
        Delay = RepairTime,
        Help = "Docker assigns its own bridges to a zone, unless it runs with `\"iptables\": false`.",
    };

    public static readonly ProblemType<string> EgressRestricted = new(
        "egress-restricted", Severity.Notice, "a rule in DOCKER-USER drops what containers on {bridge} send to the outside", Remedy.Inspect("iptables -v -L DOCKER-USER"))
    {
        Delay = RepairTime,
        Help = "The operator's rules come first, as on Docker's bridges. The rule may still allow other destinations than that of the probe packet.",
    };

    public static readonly ProblemType<(string bridge, string subnet)> NoMasquerade = new(
        "egress-without-nat",
        Severity.Critical,
        "what containers on {bridge} send to the outside is not masqueraded, so replies do not come back",
        Remedy.Fix("iptables -t nat -I POSTROUTING -s {subnet} ! -o {bridge} -j MASQUERADE"))
    {
        Delay = RepairTime,
        Help = "With `\"iptables\": false`, NAT for Docker's bridges is up to you. If you route the subnet instead, masquerade only 203.0.113.252/30, which is probed.",
    };

    public static readonly ProblemType<string> InterfaceNotForwarding = new(
        "interface-forwarding-off", Severity.Critical, "{setting} is 0, so containers have no egress or published ports through that interface",
        Remedy.Fix("sysctl -w {setting}=1"))
    {
        Help = "This setting overrides `net.ipv4.ip_forward` for packets that arrive on one interface. systemd-networkd and NetworkManager can set it.",
    };

    public static readonly ProblemType<NoValues> NoHairpin = new(
        "hairpin-unavailable",
        Severity.Warning,
        "containers on docker_gwbridge cannot reach each other's published ports, because Docker runs with nftables and without its userland proxy",
        Remedy.Fix("editor /etc/docker/daemon.json"))
    {
        Help = "Remove `\"userland-proxy\": false`, or set `egress.gateway = meshnet`. No other table can override a drop in Docker's.",
    };

    public static readonly ProblemType<(string bridge, string port)> IngressBlocked = new(
        "ingress-blocked-for-containers", Severity.Warning, "the host's firewall keeps containers on {bridge} from ingress port {port}", Remedy.Inspect("meshnet doctor"))
    {
        Help = "Connections from a host's own containers pass its input chain, which ufw closes by default. Doctor prints the command that allows them.",
    };

    public static readonly ProblemType<(string what, string settings)> DockerTableDrops = new(
        "docker-nftables-drops",
        Severity.Critical,
        "Docker's nftables rules drop the traffic to {what}: add {settings} to /etc/docker/daemon.json, and restart Docker",
        Remedy.Fix("editor /etc/docker/daemon.json"))
    {
        MessageHasAdvice = true,
        Help = "No other table can override a drop in Docker's. With these settings, Docker accepts the packets that MeshNet has marked.",
    };

    /// <summary>Longer than one poll, so that what the reconcilers repair raises no alarm.</summary>
    private static TimeSpan RepairTime => TimeSpan.FromSeconds(6);
}
