using MeshNet.Actors.Docker;
using MeshNet.Actors.Firewall;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Docker.Engine;
using MeshNet.Features.Bridges;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.FirewallProbes;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Containers;
using static MeshNet.Linux.Firewall.ForwardRules;

namespace MeshNet.Features.GatewayBridge;

/// <summary>Examines the host's firewall. Packets decide whether it works; other owners' rules are read only to name a cause, and never their sets.</summary>
internal sealed class HostFirewall(GatewayHost host, IEngine engine) : IHostFirewall
{
    private const string DockerBridge = EngineGateway.NetworkName;
    private const int SendersMax = 3;

    private readonly EgressProbe _probe = new(host) { HasList = link => EgressHost.HasList(host, link) };
    private readonly LeaseDirectory _leases = new(host.Directory);

    /// <summary>Null while the engine is unreachable or has no docker_gwbridge.</summary>
    private volatile DockerSide? _docker;

    /// <summary>After this time, the daemon goes on with a busy engine's last answer.</summary>
    public TimeSpan EngineTimeout { get; init; } = TimeSpan.FromSeconds(3);

    public string ReadLayout() => string.Join('\n', IptablesBackends.InUse(host)
        .SelectMany(iptables => iptables.Rules(Filter, ForwardChain) ?? [])
        .Concat(NftablesTable.Names(host.Namespace).Where(IsOfLayout)));

    public Task RefreshAsync(LocalContainers containers) =>
        RefreshAsync((id, _) => Task.FromResult(containers.ProcessOf(id)));

    public async Task RefreshAsync(Func<string, CancellationToken, Task<int?>> findProcess)
    {
        using CancellationTokenSource limit = new(EngineTimeout);
        EngineNetwork? network = null;
        List<int> senders = [];
        try
        {
            network = await engine.InspectNetworkAsync(DockerBridge, limit.Token);

            // Swarm's own sandbox is listed too, but is no container. A container that is joining has no id yet.
            foreach (EngineAttachment attachment in (network?.Attachments ?? []).Where(one => one.ContainerId.All(char.IsAsciiHexDigit)))
            {
                if (senders.Count < SendersMax
                    && attachment.ContainerId.Length > 0
                    && await findProcess(attachment.ContainerId, limit.Token) is > 0 and int id)
                {
                    senders.Add(id);
                }
            }
        }
        catch (Exception slow) when (slow is OperationCanceledException or EngineException { Fault: EngineFault.TimedOut })
        {
            // A busy engine must not end a problem, so what it said last still holds.
            if (_docker is not null)
            {
                return;
            }
        }
        catch (EngineException)
        {
            // The Docker actor reports an unreachable engine, whose rules may be in the making.
            network = null;
        }

        _docker = network is null ? null : new(DockerGateway.From(network).Masquerades, [.. senders]);
    }

    public ImmutableArray<Problem> Check(params ImmutableArray<PortRange> ingress) => [.. Read(ingress).Problems()];

    public bool LacksEgress(string bridge) => Probe(bridge) is { Outcome: EgressOutcome.Dropped } or { Outcome: EgressOutcome.NotMasqueraded, Masquerades: true };

    /// <param name="ingress">The open ingress ports.</param>
    public FirewallState Read(params ImmutableArray<PortRange> ingress)
    {
        ImmutableArray<string> tables = NftablesTable.Names(host.Namespace);
        DockerdConfiguration? dockerd = DockerdConfiguration.Find();
        ImmutableArray<ProbedBridge> probes = [.. new[] { DockerBridge, GatewayLinks.Bridge }.Select(Probe).OfType<ProbedBridge>()];
        string[] links = probes.IsEmpty && host.Netlink.Links.Find("docker0") is null ? [] : [.. probes.Select(probe => probe.Name), _probe.Uplink()];
        ImmutableArray<InboundTraffic> ports =
            [.. ingress.Select(range => new InboundTraffic(range.Protocol, range.First) { Further = range.Count - 1 })];
        return new(probes)
        {
            BlockedIngress =
                [.. probes.SelectMany(probe => _probe.FindBlocked(probe.Name, Senders(probe.Name), ports))],
            Conntrack = (ReadConntrack("count"), ReadConntrack("max")),
            HasDockerRules = _docker is null || tables.Contains(DockerTable.Name)
                || IptablesBackends.InUse(host).Any(DockerChains.HasJumps),
            IsManagedByDocker = dockerd?.IsOn("iptables"),
            LacksHairpin = tables.Contains(DockerTable.Name) && dockerd?.IsOn("userland-proxy") == false && _docker is { Senders.IsEmpty: false },
            HasFirewalld = tables.Contains("inet firewalld"),
            IsForwarding = GatewaySwitches.IsForwarding(host.Namespace, "all"),
            NotForwarding = [.. links.Where(link => !GatewaySwitches.IsForwarding(host.Namespace, link))],
        };
    }

    /// <summary>A change of the layout resyncs every part, which a container's start or stop must not cause.</summary>
    private static bool IsOfLayout(string table) =>
        table.Contains(" meshnet_", StringComparison.Ordinal) && !EgressHost.IsOfContainers(table);

    private long ReadConntrack(string name) =>
        long.Parse(Sysctl.Read(host.Namespace, $"netfilter/nf_conntrack_{name}") ?? "0", CultureInfo.InvariantCulture);

    /// <returns>Null if there is no such bridge.</returns>
    private ProbedBridge? Probe(string bridge)
    {
        if (BridgeKernel.SubnetOf(host.Netlink, bridge) is not { } subnet)
        {
            return null;
        }

        DockerSide? docker = _docker;
        IEnumerable<string> senders = Senders(bridge);
        EgressOutcome outcome = _probe.Run(bridge, senders);
        if (outcome == EgressOutcome.Dropped)
        {
            string before = DockerChains.CountUserRefusals(host);
            outcome = _probe.Run(bridge, senders);
            outcome = outcome == EgressOutcome.Dropped && DockerChains.CountUserRefusals(host) != before
                ? EgressOutcome.Restricted
                : outcome;
        }

        return new(bridge, subnet, outcome) { Masquerades = bridge != DockerBridge || docker is not { Masquerades: false } };
    }

    private static string NamespaceOf(int process) => $"/proc/{process}/ns/net";

    private IEnumerable<string> Senders(string bridge) => bridge == DockerBridge
        ? (_docker?.Senders ?? []).Select(NamespaceOf)
        : _leases.Enumerate().Select(SenderOf).OfType<string>().Distinct();

    private string? SenderOf(GatewayLease lease) => lease.Kind switch
    {
        ProcessLease { Role: LeaseRole.PortsOnly } => null,
        INatLease kind => host.OverlayPath(kind.Nat.Network),
        InterfaceLease kind => NamespaceOf(kind.ProcessId),
        _ => null,
    };

    /// <param name="Senders">The processes of some containers on docker_gwbridge.</param>
    private sealed record DockerSide(bool Masquerades, ImmutableArray<int> Senders);
}
