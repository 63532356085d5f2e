using MeshNet.Linux.Firewall;
using MeshNet.Linux.Inbound;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>Applies an <see cref="EgressPlan"/> to the host's namespace and its containers'.</summary>
/// <param name="openSandbox">Opens a container's namespace by its path; returns null if that is gone.</param>
public sealed class EgressHost(GatewayHost host, TimeProvider clock, Func<string, NetworkNamespace?> openSandbox)
{
    private readonly SandboxGates _gates = new(host.Namespace, openSandbox);
    private readonly RestoredLinkHold _restoredPorts = new(RestoredLinkHold.PortsTable, host.Namespace);
    private readonly RestoredLinkHold _restoredRouted = new(RestoredLinkHold.RoutedTable, host.Namespace);
    private readonly LinkFilters _links = new(host.Netlink, clock);
    private readonly InboundFilters _inbound = new(host.Netlink, openSandbox);
    private readonly WatchTable _watch = new(host.Namespace);
    private readonly NewLinkHold _hold = new(host.Netlink);
    private readonly ForwardRules _forward = new(host, ExitRules.Chain);

    /// <summary>Whether the iptables chain may exist; null until the kernel has been asked.</summary>
    private bool? _hasChain;

    /// <summary>Whether a table comes and goes with containers. Each pass finds out if such a one is missing.</summary>
    public static bool IsOfContainers(string table) =>
        table is NewLinkHold.PortsTable or NewLinkHold.BridgesTable
            or RestoredLinkHold.PortsTable or RestoredLinkHold.RoutedTable
        || table.StartsWith(LinkRules.TablePrefix, StringComparison.Ordinal)
        || InboundFilters.IsOfContainers(table);

    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static bool HasList(GatewayHost host, int link) =>
        NftablesTable.Exists($"{LinkRules.TablePrefix}{link}", host.Namespace);

    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState() =>
        ([.. _links.List().Union(_inbound.List())], _hold.IsActive());

    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public ImmutableArray<EgressCount> TakeCounts(ImmutableArray<int> links, ImmutableArray<IPAddress> watched) =>
    [
        .. EgressRules.TakeRefusals(host.Namespace, links),
        .. ExitRules.TakeRefusals(host.Namespace),
        .. _watch.Take(watched),
        .. _inbound.TakeRefusals(),
    ];

    /// <inheritdoc cref="LinkFilters.Learn"/>
    public void Learn(int link, DnsLookup lookup) => _links.Learn(link, lookup);

    public bool IsAlias(int link, string name) => _links.IsAlias(link, name);

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => _links.LearnedBy(link);

    /// <summary>What comes and goes with containers is no drift, and is not reported as an edit.</summary>
    /// <param name="comparesAll">False leaves unread the rules of each link whose list has not changed.</param>
    public KernelResult Ensure(EgressPlan plan, bool comparesAll = true)
    {
        KernelResult result = new();
        result.Try(KernelObject.Entry, ExitRules.Table, () => EnsureExits(plan, result));
        result.TryEdit(KernelObject.Entry, WatchTable.Name, () => _watch.Ensure(plan));
        HashSet<ContainerLink> withRules = [];
        result.Try(KernelObject.Rules, EgressRules.Table, () =>
        {
            Apply(result, [.. EgressRules.GuardTables.Select(table => (table, (string?)EgressRules.Guard))]);
            Apply(result, (EgressRules.Table, EgressRules.Body(plan.Settings.IsDryRun)));
            bool wasHolding = _hold.IsActive();
            FilteredLink[] links = [.. plan.Filtered, .. FindRoutedLinks(plan)];
            _inbound.EnsureLinks(plan, comparesAll, result);
            int[] listed = _links.BeginPass(comparesAll);
            foreach (FilteredLink filtered in _links.NewFirst(links))
            {
                if (_links.Ensure(filtered, plan, result))
                {
                    withRules.Add(filtered.Link);
                    _hold.Release(IsGuarded(filtered.Link) ? [filtered.Link] : []);
                }
            }

            ImmutableArray<int> withTables = _links.WithWritten(listed);
            HoldRestoredLinks(plan, [.. withTables], comparesAll);
            _hold.Release([.. plan.Open.Where(IsGuarded)]);
            bool lacksRules = withRules.Count < links.Length || !plan.Inbound.Links.All(one => IsGuarded(one.Link));
            if (plan.HoldsNewLinks || (wasHolding && lacksRules))
            {
                _hold.Ensure();
            }
            else
            {
                _hold.Remove();
            }

            _inbound.EnsureHolds(plan, _hold.Released, comparesAll, result);
            foreach (int index in withTables.Except(links.Select(one => one.Link.Index)))
            {
                Link? link = host.Netlink.Links.Find(index);
                if (link is null || IsRouted(link) || plan.Open.Any(open => open.Index == index))
                {
                    _links.Remove(index);
                }
            }
        });
        _gates.Ensure(plan, link => withRules.Contains(link) && _links.IsComplete(link.Index), comparesAll, result);
        result.TryEdit(KernelObject.Entry, ExitRules.Chain, () => EnsureChain(!plan.Settings.ExitFor.Rules.IsEmpty));
        return result;

        bool IsGuarded(ContainerLink link) => _inbound.IsReady(plan.Inbound, link);
    }

    public KernelResult Remove()
    {
        KernelResult result = new();
        result.Try(KernelObject.Rules, EgressRules.Table, () =>
        {
            _hasChain ??= HasExitTable();
            foreach (int link in _links.List())
            {
                _links.Remove(link);
            }

            _hold.Remove();
            _restoredPorts.Ensure([], []);
            _restoredRouted.Ensure([], []);
            _gates.Remove(result);
            _inbound.Remove(result);
            Apply(result, (EgressRules.Table, null), (ExitRules.Table, null), (WatchTable.Name, null));
            Apply(result, [.. EgressRules.GuardTables.Select(table => (table, (string?)null))]);
            result.Edited(EnsureChain(isWanted: false));
        });
        return result;
    }

    private static bool IsRouted(Link link) => OverlayNames.IsOurs(link, OverlayNames.GatewayLinkPrefix);

    private static string RoutedLinkOf(RoutedSender sender) =>
        OverlayNames.GatewayLinkPrefix + OverlayNames.DigitsOf($"{sender.Network}");

    private IEnumerable<FilteredLink> FindRoutedLinks(EgressPlan plan) =>
        from senders in plan.Routed.GroupBy(RoutedLinkOf)
        let link = host.Netlink.Links.Find(senders.Key)
        where link is not null
        select new FilteredLink(new(link.Index, link.Name, IsIngress: false), Routes: []) { Senders = [.. senders] };

    private void HoldRestoredLinks(EgressPlan plan, ValueArray<int> filtered, bool compares)
    {
        bool isEnforced = !plan.Settings.IsDryRun;
        bool hasPorts = isEnforced && host.Netlink.Links.Find(GatewayLinks.Bridge) is not null;
        IEnumerable<string> ports = plan.Filtered.Select(one => one.Link.Name)
            .Where(name => OverlayLinks.IsName(name, GatewayLinks.Prefix))
            .Concat(plan.Endpoints.Select(GatewayLinks.NameOf));
        _restoredPorts.Ensure(hasPorts ? [.. ports] : [], filtered, compares);
        _restoredRouted.Ensure(isEnforced ? [.. plan.Routed.Select(RoutedLinkOf)] : [], filtered, compares);
    }

    private bool HasExitTable() => NftablesTable.Exists(ExitRules.Table, host.Namespace);

    private void Apply(KernelResult result, params ImmutableArray<(string, string?)> tables) =>
        PlanDiffer.Apply(host.Netlink, result, new() { Tables = tables });

    private void EnsureExits(EgressPlan plan, KernelResult result)
    {
        _hasChain ??= HasExitTable();
        if (plan.Transit is not { } transit)
        {
            Apply(result, (ExitRules.Table, null));
            return;
        }

        Apply(result, (ExitRules.Table, ExitRules.Body(transit, plan.Settings.ExitFor, plan.Site)));

        // A machine on the exit host's LAN may have the same address as this host.
        IEnumerable<(string, string)> settings =
            from link in ImmutableArray.Create(OverlayNames.PlainTransit, OverlayNames.TunnelTransit)
            where host.Netlink.Links.Find(link) is not null
            select ($"ipv4/conf/{link}/accept_local", "1");
        PlanDiffer.Apply(host.Netlink, new(), new() { Sysctls = [.. settings] });
    }

    private string? EnsureChain(bool isWanted)
    {
        string? edit = null;
        if (isWanted || _hasChain == true)
        {
            edit = isWanted ? _forward.Ensure([ExitRules.Accept]) : _forward.Delete();
        }

        _hasChain = isWanted;
        return edit;
    }
}
