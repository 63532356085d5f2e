using MeshNet.Linux.FirewallProbes;

namespace MeshNet.Diagnostics.Firewall;

/// <summary>What probe packets showed of the host's firewall, and the facts that name the cause of a loss. Status and doctor both judge from it.</summary>
/// <param name="Probes">One for each gateway bridge that exists.</param>
public sealed record FirewallState(ImmutableArray<ProbedBridge> Probes)
{
    public bool HasDockerRules { get; init; } = true;

    /// <summary>Whether dockerd writes firewall rules; null if its configuration was not found.</summary>
    public bool? IsManagedByDocker { get; init; }

    /// <summary>Docker uses its nftables backend, without the userland proxy.</summary>
    public bool LacksHairpin { get; init; }

    public bool HasFirewalld { get; init; }

    /// <summary>net.ipv4.ip_forward. Writing it sets every interface's own value, which is what counts.</summary>
    public bool IsForwarding { get; init; } = true;

    /// <summary>The interfaces on the containers' path to the outside that do not forward.</summary>
    public ImmutableArray<string> NotForwarding { get; init; } = [];

    /// <summary>The ingress ports that the input chains close to a gateway bridge.</summary>
    public ImmutableArray<InboundTraffic> BlockedIngress { get; init; } = [];

    /// <summary>The conntrack table's entries, and its limit, which is 0 if there is none.</summary>
    public (long Count, long Limit) Conntrack { get; init; }

    private bool IsConntrackNearlyFull => Conntrack.Limit > 0 && Conntrack.Count * 5 >= Conntrack.Limit * 4;

    private bool NeedsDockerRestart =>
        !HasDockerRules && (IsManagedByDocker ?? Probes.Any(probe => probe is { IsDockers: true, Outcome: EgressOutcome.Dropped or EgressOutcome.NotMasqueraded }));

    /// <summary>One problem for each cause.</summary>
    public IEnumerable<Problem> Problems()
    {
        Problem?[] problems =
        [
            .. NotForwarding.Select(Forwarding).Distinct(),
            NeedsDockerRestart ? FirewallProblems.DockerRulesMissing.Raise("docker") : null,
            LacksHairpin ? FirewallProblems.NoHairpin.Raise(EngineGateway.NetworkName) : null,
            .. Probes.Where(probe => NotForwarding.IsEmpty && !(probe.IsDockers && NeedsDockerRestart)).Select(Egress),
            .. BlockedIngress.GroupBy(PlaceOf).Select(same => Blocked([.. same])),
            IsConntrackNearlyFull
                ? FirewallProblems.ConntrackFull.Raise("", (Conntrack.Count, Conntrack.Limit, Conntrack.Limit * 4))
                : null,
        ];
        return problems.OfType<Problem>();
    }

    internal static string PlaceOf(InboundTraffic port) => $"{port.Ports('-')}/{port.Protocol}";

    /// <param name="same">One port, on one or both bridges.</param>
    internal static Problem Blocked(InboundTraffic[] same) =>
        FirewallProblems.IngressBlocked.Raise(PlaceOf(same[0]), (bridge: string.Join(" and ", same.Select(port => port.Link)), port: PlaceOf(same[0])));

    /// <summary>sysctl writes a dot in an interface's name as a slash.</summary>
    private Problem Forwarding(string link) => IsForwarding
        ? FirewallProblems.InterfaceNotForwarding.Raise(link, $"net.ipv4.conf.{link.Replace('.', '/')}.forwarding")
        : GatewayProblems.ForwardingOff.Raise("net.ipv4.ip_forward");

    private Problem? Egress(ProbedBridge probe) => probe.Outcome switch
    {
        EgressOutcome.Restricted => FirewallProblems.EgressRestricted.Raise(probe.Name, probe.Name),
        EgressOutcome.Dropped when HasFirewalld && (!probe.IsDockers || !HasDockerRules) => FirewallProblems.FirewalldBlocks.Raise(probe.Name, probe.Name),
        EgressOutcome.Dropped => FirewallProblems.EgressBlocked.Raise(probe.Name, probe.Name),
        EgressOutcome.NotMasqueraded when probe.Masquerades => FirewallProblems.NoMasquerade.Raise(probe.Name, (bridge: probe.Name, subnet: $"{probe.Subnet}")),
        _ => null,
    };
}

/// <summary>A gateway bridge, and what became of a packet from one of its containers.</summary>
public sealed record ProbedBridge(string Name, Block Subnet, EgressOutcome Outcome)
{
    /// <summary>False if Docker was told not to masquerade it, which is a problem of its own.</summary>
    public bool Masquerades { get; init; } = true;

    public bool IsDockers => Name == EngineGateway.NetworkName;
}
