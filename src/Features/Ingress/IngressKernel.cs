using MeshNet.Actors.Ingress;
using MeshNet.Features.Ports;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>Forwards ports of this host to services: by nftables DNAT where possible, otherwise by a userspace proxy.</summary>
public sealed class IngressKernel(GatewayHost host, HostPorts ports) : IIngressKernel
{
    private readonly ForwardRules _forward = new(host, IngressRules.Chain);
    private readonly Ipv6Ports _ipv6 = new(host, ports.IngressAddresses);
    private readonly AttachedContainers _containers = new(host);
    private ImmutableArray<string> _forwarded = [];

    /// <summary>What the rules were last written for.</summary>
    private (ImmutableArray<IngressRoute> Routes, string[] Uplinks)? _written;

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
        string[] uplinks = open.IsEmpty ? [] : FindUplinkBridges();
        IngressContainer[] containers = [.. open.SelectMany(route => route.Containers).Distinct()];
        result.Try(KernelObject.Entry, "routes", () => _containers.EnsureRoutes(containers));
        if (!isIncremental && _written is { } last
            && !(last.Routes.SequenceEqual(open) && last.Uplinks.SequenceEqual(uplinks)))
        {
            // A change of the host, such as a new bridge, is no drift, so its edits must not count as a repair.
            // Whatever fails here fails again below.
            WriteRules(open, uplinks, isIncremental: true, new());
        }

        _written = (open, uplinks);
        int earlierEdits = result.Edits.Count;
        WriteRules(open, uplinks, isIncremental, result);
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

    private void WriteRules(ImmutableArray<IngressRoute> open, string[] uplinks, bool isIncremental, KernelResult result)
    {
        ImmutableArray<IPAddress> addresses = ports.IngressAddresses;
        NftablesTable table = new(IngressRules.Table, [], IngressRules.Body(open, addresses, uplinks), host.Namespace);
        if (open.IsEmpty)
        {
            result.TryEdit(KernelObject.Rules, IngressRules.Table, table.Delete);
            result.TryEdit(KernelObject.Rules, IngressRules.Chain, _forward.Delete);
            _forwarded = [];
        }
        else
        {
            result.TryEdit(KernelObject.Rules, IngressRules.Table, () => isIncremental ? table.Replace() : table.Ensure());
            ImmutableArray<string> forward = IngressRules.Forward(open);
            if (!isIncremental || !forward.SequenceEqual(_forwarded))
            {
                result.TryEdit(KernelObject.Rules, IngressRules.Chain, () => _forward.Ensure(forward));
                _forwarded = forward;
            }
        }

        result.Try(KernelObject.Rules, IIngressKernel.Ipv6Rules, () => _ipv6.Converge(open, uplinks, isIncremental, result));
        IngressRoute[] large = [.. open.Where(route => route.Exclusion is null && RangeRules.IsLarge(route))];
        NftablesTable ranges = new(RangeRules.Table, [], IngressRules.RangesBody(large, addresses), host.Namespace);
        result.TryEdit(KernelObject.Rules, ranges.Name, () => large.Length == 0 ? ranges.Delete() : ranges.Ensure());
    }

    /// <summary>
    /// The names of the bridges that lead to other machines, such as br0. The rest lead to containers.
    /// </summary>
    private string[] FindUplinkBridges()
    {
        LinkOperations links = host.Netlink.Links;
        return
        [
            .. from bridge in links.ListOfKind("bridge")
               where bridge.Group != OverlayNames.LinkGroup && !links.ListPorts(bridge.Index).All(IsOfContainer)
               select bridge.Name,
        ];

        // On a host that is itself a container, the uplink is a veth too, but has a name such as eth0.
        static bool IsOfContainer(Link port) =>
            port.Group == OverlayNames.LinkGroup || port.Name.StartsWith("veth", StringComparison.Ordinal);
    }
}
