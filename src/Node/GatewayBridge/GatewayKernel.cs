using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Routes;
using MeshNet.Node.Driver;

namespace MeshNet.Node.GatewayBridge;

/// <summary>The gateway bridges of this host, over rtnetlink, nftables and iptables.</summary>
public sealed class GatewayKernel(GatewayHost host) : IGatewayKernel
{
    private readonly GatewayHost _host = host;
    private readonly GatewayDevices _devices = new(host);
    private readonly VerifiedTables _tables = new([OwnGatewayRules.Table, OwnGatewayRules.Ipv6Table], host.Namespace, host.Directory);
    private readonly ForwardRules _forward = new(host.Iptables, GatewayLinks.FullName);
    private readonly ForwardRules _ipv6Forward = new(host.Iptables.ForIpv6(), GatewayLinks.FullName);
    private readonly EngineGatewayRules _engineRules = new(host.Iptables);
    private readonly LeaseDirectory _leases = new(host.Directory);
    private readonly PublishedConnections _connections = new(host);
    private GatewayPlan? _last;
    private bool _isInstalled;

    public InheritedGateway Read()
    {
        InheritedGateway written = _leases.Read();
        _connections.Inherit(written.Leases);
        return written with { Subnet = _devices.Subnet() ?? written.Subnet };
    }

    public ImmutableArray<Block> Routes()
    {
        int? own = _host.Netlink.Links.Find(GatewayLinks.Bridge)?.Index;
        return
        [
            .. _host.Netlink.Routes.List()
                .Where(route => IsIPv4(route) && !route.IsDefault && route.LinkIndex != own)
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

    public string? PortError(PublishedPort port) => HostPorts.Error(_host.Namespace, port);

    public GatewayReport Apply(GatewayPlan plan) => Converge(plan, isIncremental: true);

    public GatewayReport Reconcile(GatewayPlan plan) => Converge(plan, isIncremental: false);

    public GatewayReport Remove()
    {
        GatewayJournal journal = new();
        journal.Try(KernelObject.Link, GatewayLinks.Bridge, () =>
            _devices.RemoveUnknown(new(default, ImmutableSortedDictionary<EndpointId, GatewayLease>.Empty), _devices.Ports(), journal));
        journal.TryEdit(KernelObject.Bridge, GatewayLinks.Bridge, () => _devices.Delete(GatewayLinks.Bridge) ? $"removed bridge {GatewayLinks.Bridge}" : null);
        if (_tables.Have(OwnGatewayRules.Ipv6Table))
        {
            journal.TryEdit(KernelObject.Rules, GatewayLinks.FullName, () => _ipv6Forward.Delete() ? $"removed ip6tables chain {GatewayLinks.FullName}" : null);
        }

        if (journal.TryEdit(KernelObject.Rules, OwnGatewayRules.Table, () => _tables.Delete() ? $"removed table {OwnGatewayRules.Table}" : null))
        {
            DeleteStaleFlows([], journal);
        }

        journal.TryEdit(KernelObject.Rules, GatewayLinks.FullName, () => _forward.Delete() ? $"removed iptables chain {GatewayLinks.FullName}" : null);
        _last = null;
        _isInstalled = false;
        if (!journal.HasFaults)
        {
            journal.Try(KernelObject.File, _host.Directory, _leases.Delete);
        }

        return journal.ToReport();
    }

    public GatewayReport RepairEngineGateway(Block subnet)
    {
        GatewayJournal journal = new();
        journal.Try(KernelObject.Rules, EngineGateway.NetworkName, () =>
        {
            foreach (string edit in _engineRules.Repair(subnet))
            {
                journal.Edited(edit);
            }
        });
        return journal.ToReport();
    }

    /// <summary>Writes the leases first, so that after a crash the next daemon knows about everything that was created.</summary>
    private GatewayReport Converge(GatewayPlan plan, bool isIncremental)
    {
        GatewayJournal journal = new();
        List<EndpointId> ended = [];
        journal.Try(KernelObject.File, _host.Directory, () => _leases.Write(plan));
        int bridge = 0;
        if (journal.Try(KernelObject.Bridge, GatewayLinks.Bridge, () => bridge = _devices.EnsureBridge(plan, journal)))
        {
            GatewayPlan? trusted = isIncremental ? _last : null;
            journal.Try(KernelObject.Link, GatewayLinks.Bridge, () => EnsureContainers(plan, trusted, bridge, ended, journal));
        }

        _last = plan;

        EnsureRules(plan, isIncremental, journal);
        return journal.ToReport() with { Ended = [.. ended] };
    }

    /// <param name="trusted">A plan whose containers are assumed to be set up already, so that a start costs only one container's work.</param>
    private void EnsureContainers(GatewayPlan plan, GatewayPlan? trusted, int bridge, List<EndpointId> ended, GatewayJournal journal)
    {
        IReadOnlyDictionary<string, Link> ports = _devices.Ports();
        _devices.RemoveUnknown(plan, ports, journal);
        foreach (GatewayLease lease in plan.Leases.Values)
        {
            string name = GatewayLinks.NameOf(lease.Endpoint);
            if (ports.ContainsKey(name) && trusted?.Leases.GetValueOrDefault(lease.Endpoint) == lease)
            {
                continue;
            }

            if (NamespaceOf(lease.ProcessId) != lease.Namespace)
            {
                ended.Add(lease.Endpoint);
                continue;
            }

            journal.Try(KernelObject.Link, name, () =>
            {
                using ContainerSide container = ContainerSide.Open(lease.ProcessId);
                GatewayContainer.Ensure(_devices, container, plan, lease, bridge, ports.GetValueOrDefault(name), journal);
            });
        }
    }

    private void EnsureRules(GatewayPlan plan, bool isIncremental, GatewayJournal journal)
    {
        if (journal.TryEdit(KernelObject.Rules, OwnGatewayRules.Table, () => _tables.Ensure(OwnGatewayRules.Render(plan), isIncremental)))
        {
            DeleteStaleFlows(plan.Leases.Values, journal);
        }

        // The rules below are the same for every plan, so an incremental apply skips them once they are installed.
        if (isIncremental && _isInstalled)
        {
            return;
        }

        journal.TryEdit(KernelObject.Rules, GatewayLinks.FullName, () => _forward.Ensure(OwnGatewayRules.Forward));
        if (plan.Ipv6 is not null)
        {
            journal.TryEdit(KernelObject.Rules, GatewayLinks.FullName, () => _ipv6Forward.Ensure(OwnGatewayRules.Forward));
        }

        journal.Try(KernelObject.Setting, "/proc/sys/net", () => EnsureSwitches(carriesIpv6: plan.Ipv6 is not null, journal));
        _isInstalled = !journal.HasFaults;
    }

    private void EnsureSwitches(bool carriesIpv6, GatewayJournal journal)
    {
        foreach (string edit in GatewaySwitches.Ensure(_host.Namespace, carriesIpv6))
        {
            journal.Edited(edit);
        }

        if (!GatewaySwitches.IsForwarding(_host.Namespace))
        {
            journal.Failed(
                KernelObject.Setting,
                "net.ipv4.ip_forward",
                "net.ipv4.ip_forward is 0, so no container can reach the outside. Docker enables it unless daemon.json has "
                    + "\"ip-forward\": false; to enable it, run 'sysctl -w net.ipv4.ip_forward=1'");
        }

        if (carriesIpv6 && !GatewaySwitches.IsForwardingIpv6(_host.Namespace))
        {
            journal.Failed(
                KernelObject.Setting,
                "net.ipv6.conf.all.forwarding",
                "net.ipv6.conf.all.forwarding is 0, so no container can reach the outside over IPv6. To enable it, run 'sysctl -w "
                    + "net.ipv6.conf.all.forwarding=1'; if this host relies on router advertisements, set accept_ra=2 for that interface first");
        }
    }

    /// <summary>Deletes stale conntrack entries. Must run after the rules are in place, or a flow would be recreated under the old rules and keep them.</summary>
    private void DeleteStaleFlows(IEnumerable<GatewayLease> leases, GatewayJournal journal) =>
        journal.Try(KernelObject.Rules, "conntrack", () => _connections.Follow(leases));

    private static bool IsIPv4(Route route) => route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetwork;
}
