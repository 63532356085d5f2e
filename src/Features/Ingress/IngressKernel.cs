using MeshNet.Actors.Ingress;
using MeshNet.Features.Ports;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>Forwards ports of this host to services: by nftables DNAT where possible, otherwise by a userspace proxy.</summary>
public sealed class IngressKernel(GatewayHost host, HostPorts ports) : IIngressKernel
{
    private readonly IngressChains _chains = new(host, AddressFamily.InterNetwork);
    private readonly Ipv6Ports _ipv6 = new(host, ports.IngressAddresses);
    private readonly AttachedContainers _containers = new(host);

    /// <summary>What the rules were last written for.</summary>
    private (ImmutableArray<IngressRoute> Routes, HostBridges Bridges)? _written;

    public IngressLocation Attach(IngressBackend backend) => _containers.Attach(backend);

    public Ipv6Forwarding ReadIpv6() => _ipv6.Read();

    public IDisposable WatchForwarding(Action changed) =>
        NetworkMonitor.WatchSettings(host.Namespace, link => link == -1, changed);

    public KernelResult Apply(ImmutableArray<IngressRoute> routes) => Converge(routes, isIncremental: true);

    public KernelResult Reconcile(ImmutableArray<IngressRoute> routes) => Converge(routes, isIncremental: false);

    public (long Count, int Limit) TakeRefusals() => (ConnectionLimit.TakeRefused(), ConnectionLimit.Max);

    public string? FindEarlierRules()
    {
        int own = int.Parse(HookPriority.IngressPort, CultureInfo.InvariantCulture);
        try
        {
            BaseChain? earlier = BaseChain.List(host.Namespace, "nat")
                .FirstOrDefault(chain => chain is { Hook: "prerouting", IsOwn: false } && chain.Priority <= own);
            return earlier is null ? null : $"the nftables chain {earlier} comes first, and may lead it elsewhere";
        }
        catch (IOException failure)
        {
            return $"this host's NAT rules cannot be read: {failure.Message}";
        }
    }

    private KernelResult Converge(ImmutableArray<IngressRoute> routes, bool isIncremental)
    {
        KernelResult result = new();
        ImmutableArray<IngressRoute> open = ports.Reserve(ProxyUnlessForwarding(routes), result);
        HostBridges bridges = open.IsEmpty ? HostBridges.None : HostBridges.Read(host.Netlink);
        IngressContainer[] containers = [.. open.SelectMany(route => route.Containers).Distinct()];
        result.Try(KernelObject.Entry, "routes", () => _containers.EnsureRoutes(containers));
        if (!isIncremental && _written is { } last
            && !(last.Routes.SequenceEqual(open) && last.Bridges == bridges))
        {
            // A change of the host, such as a new bridge, is no drift, so its edits must not count as a repair.
            // Whatever fails here fails again below.
            WriteRules(open, bridges, isIncremental: true, new());
        }

        _written = (open, bridges);
        int earlierEdits = result.Edits.Count;
        WriteRules(open, bridges, isIncremental, result);
        bool wereRulesRepaired = !isIncremental && result.Edits.Count > earlierEdits;
        if (!result.Faults.Any(fault => fault.Key == IngressRules.Table))
        {
            result.Try(KernelObject.Entry, "conntrack", () => ports.DeleteStaleFlows(open, wereRulesRepaired));
        }

        result.Try(KernelObject.Link, "links", () => _containers.KeepOnly(containers));
        return result;
    }

    /// <summary>After a boot, IP forwarding is off until Docker starts, and DNAT would lose every packet.</summary>
    private ImmutableArray<IngressRoute> ProxyUnlessForwarding(ImmutableArray<IngressRoute> routes)
    {
        return routes.IsEmpty || GatewaySwitches.IsForwarding(host.Namespace, "all")
            ? routes
            : [.. routes.Select(route => route with { Targets = [.. route.Targets.Select(Proxied)] })];

        static IngressTarget Proxied(IngressTarget target) => target.IsHere ? target : target with { IsProxied = true };
    }

    private void WriteRules(
        ImmutableArray<IngressRoute> open, HostBridges bridges, bool isIncremental, KernelResult result)
    {
        ImmutableArray<IPAddress> addresses = ports.IngressAddresses;
        NftablesTable table = new(IngressRules.Table, [], IngressRules.Body(open, addresses, bridges), host.Namespace);
        if (open.IsEmpty)
        {
            result.TryEdit(KernelObject.Rules, IngressRules.Table, table.Delete);
            result.TryEdit(KernelObject.Rules, IngressRules.Chain, _chains.DeleteForwarded);
        }
        else
        {
            result.TryEdit(KernelObject.Rules, IngressRules.Table, () => isIncremental ? table.Replace() : table.Ensure());
            result.TryEdit(KernelObject.Rules, IngressRules.Chain, () => _chains.EnsureForwarded(open, isIncremental));
        }

        IEnumerable<IngressRoute> proxied = open.Where(route => route.Targets.Any(target => target.IsProxied));
        result.Try(KernelObject.Rules, IngressChains.ProxiedChain, () =>
            _chains.EnsureProxied(proxied, addresses, [.. bridges.Uplinks], isIncremental));
        _ipv6.Converge(open, bridges, isIncremental, result);
        IngressRoute[] large = [.. open.Where(route => route.Exclusion is null && RangeRules.IsLarge(route))];
        NftablesTable ranges = new(RangeRules.Table, [], IngressRules.RangesBody(large, addresses), host.Namespace);
        result.TryEdit(KernelObject.Rules, ranges.Name, () => large.Length == 0 ? ranges.Delete() : ranges.Ensure());
    }
}
