namespace MeshNet.Messages;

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
        "egress-blocked",
        Severity.Critical,
        "the host's firewall drops what containers on {bridge} send to the outside", Remedy.Inspect("nft list ruleset"))
    {
        Delay = RepairTime,
        Help = "The daemon tests containers' outbound traffic with a probe packet, which the firewall dropped. "
            + "Accept the bridge in every forward chain that drops by default; with firewalld, put it into a zone "
            + "that forwards. If you restrict outbound traffic on purpose, accept UDP to 203.0.113.252/30: those "
            + "probe packets never leave the host.",
    };

    public static readonly ProblemType<string> FirewalldBlocks = new(
        EgressBlocked,
        "firewalld rejects what containers on {bridge} send to the outside",
        Remedy.Fix("firewall-cmd --permanent --zone=trusted --add-interface={bridge} && firewall-cmd --reload"))
    {
        Delay = RepairTime,
    };

    public static readonly ProblemType<string> EgressRestricted = new(
        "egress-restricted", Severity.Notice, "a rule in DOCKER-USER drops what containers on {bridge} send to the outside", Remedy.Inspect("iptables -v -L DOCKER-USER"))
    {
        Delay = RepairTime,
        Help = "Your rules in `DOCKER-USER` apply to mesh containers as they do on Docker's bridges. The daemon tests only one destination, so the rule may still allow "
            + "others.",
    };

    public static readonly ProblemType<(string bridge, string subnet)> NoMasquerade = new(
        "egress-without-nat",
        Severity.Critical,
        "what containers on {bridge} send to the outside is not masqueraded, so replies do not come back",
        Remedy.Fix("iptables -t nat -I POSTROUTING -s {subnet} ! -o {bridge} -j MASQUERADE"))
    {
        Delay = RepairTime,
        Help = "With `\"iptables\": false` in `daemon.json`, you must set up NAT for Docker's bridges yourself. If you route the subnet without NAT on purpose, masquerade "
            + "only packets to 203.0.113.252/30, where the daemon sends its probes.",
    };

    public static readonly ProblemType<string> InterfaceNotForwarding = new(
        GatewayProblems.ForwardingOff,
        "{setting} is 0, so containers have no egress or published ports through that interface",
        Remedy.Fix("sysctl -w {setting}=1"));

    public static readonly ProblemType<NoValues> NoHairpin = new(
        "hairpin-unavailable",
        Severity.Warning,
        "containers on docker_gwbridge cannot reach each other's published ports, because Docker runs with nftables and without its userland proxy",
        Remedy.Fix("editor /etc/docker/daemon.json"))
    {
        Help = "Remove `\"userland-proxy\": false` from `daemon.json`, or set `meshnet.egress.gateway = meshnet`. MeshNet cannot accept packets that Docker's own nftables table "
            + "drops.",
    };

    public static readonly ProblemType<(string bridge, string port)> IngressBlocked = new(
        "ingress-blocked-for-containers", Severity.Warning, "the host's firewall keeps containers on {bridge} from ingress port {port}", Remedy.Inspect("meshnet doctor"))
    {
        Help = "Connections from a host's own containers pass its input chain, which ufw closes by default. Doctor prints the command that allows them.",
    };

    public static readonly ProblemType<(long count, long limit, long larger)> ConntrackFull = new(
        GatewayProblems.ForwardingOff,
        "the host's conntrack table has {count} of {limit} entries, and drops new connections when it is full",
        Remedy.Fix("sysctl -w net.netfilter.nf_conntrack_max={larger}"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string what, string settings)> DockerTableDrops = new(
        "docker-nftables-drops",
        Severity.Critical,
        "Docker's nftables rules drop the traffic to {what}: add {settings} to /etc/docker/daemon.json, and restart Docker",
        Remedy.Fix("editor /etc/docker/daemon.json"))
    {
        MessageHasAdvice = true,
        Help = "MeshNet cannot accept packets that Docker's own nftables table drops. With the settings in the message, Docker itself accepts the packets that MeshNet has "
            + "marked.",
    };

    /// <summary>Longer than one poll, so that what the reconcilers repair raises no alarm.</summary>
    private static TimeSpan RepairTime => TimeSpan.FromSeconds(6);
}
