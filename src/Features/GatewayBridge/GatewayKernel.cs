using MeshNet.Actors.GatewayBridge;
using MeshNet.Features.Ports;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Routes;
using Sets = System.Collections.Generic.Dictionary<string, System.Collections.Immutable.ImmutableSortedSet<string>>;

namespace MeshNet.Features.GatewayBridge;

/// <summary>The gateway bridges of this host, over rtnetlink, nftables and iptables.</summary>
public sealed class GatewayKernel(GatewayHost host, HostPorts hostPorts) : IGatewayKernel
{
    private readonly GatewayHost _host = host;
    private readonly GatewayDevices _devices = new(host);
    private readonly ForwardRules _forward = new(host, GatewayLinks.FullName);
    private readonly ForwardRules _ipv6Forward = new(host, GatewayLinks.FullName, AddressFamily.InterNetworkV6);
    private readonly EngineGatewayRules _engineRules = new(host);
    private readonly LeaseDirectory _leases = new(host.Directory);
    private readonly LeaseFlows _flows = new(host);

    /// <summary>What each table was last given, by its name.</summary>
    private readonly Dictionary<string, (string Body, Sets Sets)> _tables = [];

    /// <summary>The leases that the overlays' namespaces were last set up for, perhaps by a previous daemon.</summary>
    private GatewayLease[] _translated = [];
    private GatewayPlan? _last;
    private GatewayPlan? _saved;
    private bool _isInstalled;

    public InheritedGateway Read()
    {
        InheritedGateway written = _leases.Read();
        _translated = [.. written.Leases];
        _flows.Inherit(written.Leases);
        return written with { Subnet = _devices.Subnet() ?? written.Subnet };
    }

    public ImmutableArray<Block> Routes()
    {
        int? own = _host.Netlink.Links.Find(GatewayLinks.Bridge)?.Index;
        return
        [
            .. _host.Netlink.Routes.List()
                .Where(route => route.TakesIpv4Subnet && route.LinkIndex != own)
                .Select(route => Block.Of(route.Destination)),
        ];
    }

    public ulong? NamespaceOf(int processId)
    {
        try
        {
            using NetworkNamespace found = NetworkNamespace.OpenOfProcess(processId);
            return found.Inode;
        }
        catch (IOException)
        {
            // The process is gone, and its namespace with it.
            return null;
        }
    }

    public bool HasDefaultRoute(int processId, uint? except)
    {
        try
        {
            using ContainerSide container = ContainerSide.Open(processId);
            return container.Netlink.Routes.List().Any(route =>
                route.IsDefault && IsIPv4(route) && (route.Gateway is null || except is null || Ipv4.ToUnit(route.Gateway) != except));
        }
        catch (IOException)
        {
            // The process is gone, which NamespaceOf reports.
            return false;
        }
    }

    public bool IsForwardingIpv6() => GatewaySwitches.IsForwardingIpv6(_host.Namespace);

    public bool CanEnableIpv6Forwarding() => GatewaySwitches.CanEnableIpv6Forwarding(_host.Netlink);

    public string? PortError(PublishedPort port) => hostPorts.FindRefusal(port);

    public KernelResult Apply(GatewayPlan plan) => Converge(plan, isIncremental: true);

    public KernelResult Reconcile(GatewayPlan plan) => Converge(plan, isIncremental: false);

    public IDisposable WatchDeletions(Action<string> deleted) => _devices.WatchDeletions(deleted);

    public KernelResult Remove()
    {
        KernelResult result = new();
        result.Try(KernelObject.Link, GatewayLinks.Bridge, () =>
            _devices.RemoveUnknown(GatewayPlan.Empty, _devices.Ports(), result));
        result.TryEdit(KernelObject.Bridge, GatewayLinks.Bridge, () => _devices.Delete(GatewayLinks.Bridge) ? $"removed bridge {GatewayLinks.Bridge}" : null);
        hostPorts.Reserve(GatewayPlan.Empty, result);
        RemoveIpv6Rules(result);
        if (result.TryEdit(KernelObject.Rules, OwnGatewayRules.Table, Table(OwnGatewayRules.Table, "").Delete))
        {
            DeleteStaleFlows(GatewayPlan.Empty, result);
        }

        result.TryEdit(KernelObject.Rules, OwnGatewayRules.BridgeTable, Table(OwnGatewayRules.BridgeTable, "").Delete);
        result.TryEdit(KernelObject.Rules, GatewayLinks.FullName, _forward.Delete);
        _last = null;
        _saved = null;
        _isInstalled = false;
        if (result.Succeeded)
        {
            result.Try(KernelObject.File, _host.Directory, _leases.Delete);
        }

        return result;
    }

    public KernelResult ReconcileEngineGateway(EngineGateway gateway) => _engineRules.Ensure(gateway);

    public KernelResult IsolateEngineGateway() => _engineRules.IsolateNewBridge();

    /// <summary>Writes the leases first, so that after a crash the next daemon knows about everything that was created.</summary>
    private KernelResult Converge(GatewayPlan plan, bool isIncremental)
    {
        KernelResult result = new();
        GatewayPlan? trusted = isIncremental && _last?.Ipv6 == plan.Ipv6 ? _last : null;
        if (trusted is null)
        {
            _tables.Clear();
        }

        GatewayPlan? saved = isIncremental ? _saved : null;
        _saved = result.Try(KernelObject.File, _host.Directory, () => _leases.Write(plan, saved)) ? plan : null;
        int bridge = 0;
        if (result.Try(KernelObject.Bridge, GatewayLinks.Bridge, () => bridge = _devices.EnsureBridge(plan, result)))
        {
            result.Try(KernelObject.Link, GatewayLinks.Bridge, () => EnsureContainers(plan, trusted, bridge, result));
        }

        // After a failure, the next call looks at every veth.
        _last = result.Succeeded ? plan : null;
        EnsureTranslations(plan, isTrusted: trusted is not null, result);
        EnsureRules(plan, trusted, result);

        // A UDP client that reached the proxy before the rules could stay with it.
        hostPorts.Reserve(plan, result);
        EnsureIsolation(plan, trusted, result);
        return result;
    }

    private void EnsureTranslations(GatewayPlan plan, bool isTrusted, KernelResult result)
    {
        HashSet<(LeaseKind Kind, uint)> due = [.. plan.Leases.Values.Select(lease => (lease.Kind, lease.Address))];
        IEnumerable<(LeaseKind, uint)> former = _translated.Select(lease => (lease.Kind, lease.Address));
        if (isTrusted)
        {
            due.SymmetricExceptWith(former);
        }
        else
        {
            due.UnionWith(former);
        }

        IEnumerable<INatLease> translated = due.Select(one => one.Kind).OfType<INatLease>();
        foreach (NetworkId network in translated.Select(kind => kind.Nat.Network).Distinct())
        {
            result.Try(KernelObject.Rules, $"{network}", () => new NatGateway(_host, plan).EnsureNetwork(network, result));
        }

        _translated = [.. plan.Leases.Values];
    }

    /// <summary>Opens a port for hairpin NAT only once the table that guards it is in place.</summary>
    private void EnsureIsolation(GatewayPlan plan, GatewayPlan? trusted, KernelResult result)
    {
        GatewayLease[] changed = ChangedLeases(plan, trusted);
        bool isNeeded = trusted is null || changed.Any(lease => !lease.Ports.IsEmpty) || !OpenPorts(trusted).SequenceEqual(OpenPorts(plan));
        bool isGuarded = isNeeded && EnsureTable(
            OwnGatewayRules.BridgeTable, HairpinRules.Isolation(), HairpinRules.Ports(OpenPorts(plan)), result);
        foreach (GatewayLease lease in changed)
        {
            string name = GatewayLinks.NameOf(lease.Endpoint);
            result.Try(KernelObject.Link, name, () =>
            {
                if (_host.Netlink.Links.Find(name) is { MasterIndex: not null } port)
                {
                    _devices.SetIsolation(port, isOpen: isGuarded && !lease.Ports.IsEmpty, result);
                }
            });
        }
    }

    private static GatewayLease[] ChangedLeases(GatewayPlan plan, GatewayPlan? trusted) =>
    [
        .. plan.Leases.KeysChangedSince(trusted?.Leases, (one, other) => one == other)
            .Select(plan.Leases.GetValueOrDefault)
            .OfType<GatewayLease>(),
    ];

    private static IEnumerable<string> OpenPorts(GatewayPlan plan) =>
        plan.Leases.Values.Where(lease => !lease.Ports.IsEmpty).Select(lease => GatewayLinks.NameOf(lease.Endpoint));

    /// <param name="trusted">A plan whose containers are assumed to be set up already, so that a start costs only one container's work.</param>
    private void EnsureContainers(GatewayPlan plan, GatewayPlan? trusted, int bridge, KernelResult result)
    {
        GatewayLease[] changed = ChangedLeases(plan, trusted);
        IEnumerable<EndpointId>? due =
            trusted?.Leases.Keys.Except(plan.Leases.Keys).Concat(changed.Select(lease => lease.Endpoint));
        IReadOnlyDictionary<string, Link> ports = _devices.Ports(due);
        _devices.RemoveUnknown(plan, ports, result);
        foreach (GatewayLease lease in changed)
        {
            string name = GatewayLinks.NameOf(lease.Endpoint);
            if (lease.Kind is ProcessLease process && NamespaceOf(process.ProcessId) != process.Namespace)
            {
                // The container has ended; the next resync drops its lease.
                continue;
            }

            result.Try(KernelObject.Link, name, () =>
            {
                Link? port = ports.GetValueOrDefault(name);
                if (lease.Kind is INatLease translated)
                {
                    new NatGateway(_host, plan).EnsureLink(lease, translated.Nat, bridge, port, result);
                }
                else if (lease.Kind is InterfaceLease kind)
                {
                    GatewayContainer.Ensure(_devices, plan, lease, kind, bridge, port, result);
                }
            });
        }
    }

    /// <param name="trusted">A plan whose rules are assumed to be in place; null to compare with the kernel.</param>
    private void EnsureRules(GatewayPlan plan, GatewayPlan? trusted, KernelResult result)
    {
        if (EnsureTables(plan, result))
        {
            DeleteStaleFlows(plan, result);
        }

        // The rules below are the same for every plan, so an incremental apply skips them once they are installed.
        if (trusted is not null && _isInstalled)
        {
            return;
        }

        result.TryEdit(KernelObject.Rules, GatewayLinks.FullName, () => _forward.Ensure(OwnGatewayRules.Forward(Uplinks())));
        if (plan.Ipv6 is null)
        {
            RemoveIpv6Rules(result);
        }
        else
        {
            result.TryEdit(KernelObject.Rules, GatewayLinks.FullName, () => _ipv6Forward.Ensure(OwnGatewayRules.Forward(Uplinks())));
        }

        result.Try(KernelObject.Setting, Sysctl.Root, () =>
            GatewaySwitches.Ensure(_host.Netlink, carriesIpv6: NeedsIpv6Forwarding(plan), result));
        _isInstalled = result.Succeeded;
    }

    private bool EnsureTables(GatewayPlan plan, KernelResult result)
    {
        bool isWritten = Ensure(OwnGatewayRules.Table, OwnGatewayRules.Body(plan), OwnGatewayRules.Elements(plan));
        if (OwnGatewayRules.Ipv6Body(plan) is { } ipv6)
        {
            isWritten &= Ensure(OwnGatewayRules.Ipv6Table, ipv6, OwnGatewayRules.Ipv6Elements(plan));
        }

        return isWritten;

        bool Ensure(string name, string body, Sets sets) => EnsureTable(name, body, sets, result);
    }

    /// <summary>A start edits only its own elements, without listing those of all containers.</summary>
    private bool EnsureTable(string name, string body, Sets sets, KernelResult result) =>
        result.TryEdit(KernelObject.Rules, name, () =>
        {
            NftablesTable table = Table(name, body);
            bool isKnown = _tables.Remove(name, out (string Body, Sets Sets) former) && former.Body == body;
            string? edit = isKnown && table.TryChange(former.Sets, sets) ? null : table.Ensure(sets);
            _tables[name] = (body, sets);
            return edit;
        });

    /// <summary>Without the setting, it is no fault to have no more outbound IPv6 than a bridge.</summary>
    private static bool NeedsIpv6Forwarding(GatewayPlan plan) => plan is { Ipv6: not null, IsIpv6Automatic: false };

    /// <summary>Docker's bridges can be given such names too, but they carry no default route and have only veths as ports.</summary>
    private IEnumerable<string> Uplinks()
    {
        IReadOnlyList<Link> links = _host.Netlink.Links.List();
        return DockerBridges.LookAlikes(links.Select(link => link.Name)).Where(name => links.First(link => link.Name == name) is var alike && (alike.Kind != "bridge"
            || links.Any(port => port.MasterIndex == alike.Index && port.Kind != "veth")
            || _host.Netlink.Routes.List().Any(route => route.IsDefault && route.LinkIndex == alike.Index)));
    }

    /// <summary>Only if their table exists: a host without IPv6 may not have ip6tables.</summary>
    private void RemoveIpv6Rules(KernelResult result) => result.Try(KernelObject.Rules, OwnGatewayRules.Ipv6Table, () =>
    {
        NftablesTable table = Table(OwnGatewayRules.Ipv6Table, "");
        if (table.Read() is not null)
        {
            result.Edited(_ipv6Forward.Delete()).Edited(table.Delete());
        }
    });

    private NftablesTable Table(string name, string body) => new(name, [], body, _host.Namespace);

    /// <summary>Deletes stale conntrack entries. Must run after the rules are in place, or a flow would be recreated under the old rules and keep them.</summary>
    private void DeleteStaleFlows(GatewayPlan plan, KernelResult result) =>
        result.Try(KernelObject.Rules, "conntrack", () =>
        {
            _flows.Follow(plan);
            hostPorts.DeleteStaleFlows(plan);
        });

    private static bool IsIPv4(Route route) => route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetwork;
}
