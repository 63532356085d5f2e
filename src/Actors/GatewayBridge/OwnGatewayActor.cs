using System.Net.Sockets;
using MeshNet.Actors.Firewall;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>
/// Reconciles MeshNet's gateway bridge. It is created for the first container and removed some time after the last; each container gets eth1, an address, a default
/// route, masquerade and its published ports. State left by a previous daemon is adopted.
/// </summary>
internal sealed class OwnGatewayActor : Reconciler<GatewayPlan>
{
    private const string LingerTimer = "linger";
    private const string SubnetKey = "meshnet.egress.meshnet-gwbridge-subnet";
    private const string Ipv6SubnetKey = "meshnet.egress.meshnet-gwbridge-ipv6-subnet";

    private static readonly Ipv6Subnet s_automaticIpv6 =
        new(Ipv6Subnet.ToUnit(ReservedRange.GatewayIpv6.BaseAddress), (byte)ReservedRange.GatewayIpv6.PrefixLength);

    private readonly IEngineGateway _engine;
    private readonly IGatewayKernel _kernel;
    private readonly GatewaySettings _settings;
    private readonly IHostFirewall? _firewall;
    private readonly GatewayLeases _leases = new();
    private readonly SortedSet<EndpointId> _reservations = [];

    /// <summary>Null while there should be no bridge.</summary>
    private Block? _subnet;
    private GatewayPools _pools;

    /// <summary>An older view may lack the endpoint of the newest lease.</summary>
    private ulong _revision;

    public OwnGatewayActor(IEngineGateway engine, IGatewayKernel kernel, GatewaySettings settings, IHostFirewall? firewall)
        : base(settings.Reconciler, mesh: null)
    {
        (_engine, _kernel, _settings, _firewall) = (engine, kernel, settings, firewall);
        _pools = new([], settings.AutomaticPool);
        Receive<PoolsListed>(listed =>
        {
            _pools = listed.Pools is { } pools ? new(pools, settings.AutomaticPool) : _pools;
            listed.Then();
        });
        Receive<ForwardingAsked>(OnForwardingAsked);
        Receive<ConnectGatewayBridge>(Connect);
        Receive<PublishPorts>(Publish);
        Receive<ReserveOwnGateway>(Reserve);
        Receive<CheckPorts>(Check);
        Receive<DisconnectGatewayBridge>(Disconnect);
        Receive<Lingered>(_ => OnLingered());
    }

    protected override string Title => GatewayLinks.FullName;

    protected override string Subject => GatewayLinks.FullName;

    /// <summary>A host that never had the bridge has nothing to remove.</summary>
    protected override bool IsReady => _subnet is not null || Applied is not null || !Faults.IsEmpty;

    protected override void PreStart()
    {
        base.PreStart();
        InheritedGateway state = _kernel.Read();
        _subnet = state.Subnet;
        _leases.Restore(state.Leases);
        Self.Tell(Pass.Resync);
    }

    protected override bool IsAffected(MeshView former, MeshView view) =>
        !OutdatedHosts(former).SequenceEqual(OutdatedHosts(view));

    protected override IEnumerable<Problem> Problems() => View is { } view ? OutdatedHosts(view) : [];

    protected override GatewayPlan? Desire()
    {
        bool needsIpv6 = _leases.All.Values.Any(lease => lease.Nat?.Ipv6Address is not null);
        return _subnet is not { } subnet ? null : new(subnet, _leases.All)
        {
            Ipv6 = _settings.OwnIpv6Subnet ?? (needsIpv6 ? s_automaticIpv6 : null),
            IsIpv6Automatic = _settings.OwnIpv6Subnet is null,
        };
    }

    protected override KernelResult Apply(GatewayPlan desired) => _kernel.Reconcile(desired);

    protected override KernelResult? Change(GatewayPlan applied, GatewayPlan desired) => _kernel.Apply(desired);

    protected override KernelResult Remove() => _kernel.Remove();

    protected override bool IsEffective() => _firewall?.LacksEgress(GatewayLinks.Bridge) != true;

    /// <summary>First drops the leases of containers that have ended, so that removing their rules is not taken for a repair.</summary>
    protected override void OnDue(Pass pass)
    {
        Drop(HasEnded);
        Reconcile(pass);
    }

    protected override void OnSettled()
    {
        if (_subnet is not null && _leases.All.IsEmpty)
        {
            StartOnce(LingerTimer, new Lingered(), _settings.Linger);
        }

        Context.Parent.Tell(new GatewayStatus(_subnet, [.. _leases.All.Values]));
    }

    private static IEnumerable<Problem> OutdatedHosts(MeshView view) =>
        from host in view.Nodes.Values
        where host.Revision < ProtocolRevision.SingleInterface
        from network in view.Networks.Values
        where network.Record.HasNatGateway && !network.Closing
        select GatewayProblems.OldHost.Raise($"{host.Name} {network.Record.Name}", (host.Name, network.Record.Name));

    private bool HasEnded(GatewayLease lease)
    {
        if (!lease.IsOfEndpoint)
        {
            return _kernel.NamespaceOf(lease.ProcessId) != lease.Namespace;
        }

        return View is { KeepsUnknown: false } view
            && view.Revision >= _revision
            && view.Networks.GetValueOrDefault(lease.Nat!.Network)?.Endpoints.ContainsKey(lease.Endpoint) != true;
    }

    private void Drop(Func<GatewayLease, bool> isOver)
    {
        foreach (GatewayLease ended in _leases.All.Values.Where(isOver))
        {
            _leases.Remove(ended.Endpoint);
        }
    }

    private void Publish(PublishPorts ports)
    {
        if (_leases.All.GetValueOrDefault(ports.Endpoint) is not { IsOfEndpoint: true } lease)
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        // The ports of a container that ended while the daemon was down must be free for its successor.
        ConnectGatewayBridge request = new(lease.Endpoint, lease.ContainerId, 0, ports.Ports) { Nat = lease.Nat };
        Drop(other => other.IsOfEndpoint && other != lease && HasEnded(other));
        _leases.Withdraw(request);
        Reconcile(Pass.Change);
        Answer(request, isBeside: false, Sender);
    }

    private void Connect(ConnectGatewayBridge request)
    {
        uint? gateway = _subnet is { } existing ? existing.Start + 1 : null;
        if (request.Nat is { } nat)
        {
            // An address has one holder, so a lease with the same one has outlived its container.
            Drop(other => other.Endpoint != request.Endpoint
                && other.Nat?.Network == nat.Network
                && other.Nat.Addresses.Intersect(nat.Addresses).Any());
            gateway = nat.Ipv4Address is { } inside ? Ipv4.ToUnit(inside.Gateway) : null;
            _revision = Math.Max(_revision, request.Revision);
        }

        request = request with { Ports = _leases.Unpublished(request) };
        bool isBeside = request.ProcessId != 0 && _kernel.HasDefaultRoute(request.ProcessId, except: gateway);
        if (isBeside && request.Ports.IsEmpty)
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        IActorRef asker = Sender;
        WithIpv6Forwarding(request, () => WithPools(() => Answer(request, isBeside, asker)));
    }

    private void WithIpv6Forwarding(ConnectGatewayBridge request, Action then)
    {
        if (request.Nat?.Ipv6Address is null || !_kernel.CanEnableIpv6Forwarding())
        {
            then();
            return;
        }

        Await(
            _engine.EnableIpv6ForwardingAsync(),
            () => new ForwardingAsked(null, then),
            failure => new ForwardingAsked(failure.Message, then));
    }

    private void OnForwardingAsked(ForwardingAsked asked)
    {
        if (asked.Failure is { } failure)
        {
            Log.Info("a container starts before Docker has turned on IPv6 forwarding: {0}", failure);
        }

        asked.Then();
    }

    private void Check(CheckPorts request)
    {
        // The ports of a container that has ended must be free for its successor.
        if (_leases.All.Values.Any(HasEnded))
        {
            OnDue(Pass.Change);
        }

        GatewayPorts.Settle(request.Ports, [.. _leases.All.Values], _kernel.PortError, out string refusal);
        Sender.Tell(refusal.Length == 0 ? Acknowledged.Instance : new Refused(refusal, RefusalCode.StepFailed));
    }

    private void Reserve(ReserveOwnGateway request)
    {
        IActorRef asker = Sender;
        WithPools(() =>
        {
            DropEndedReservations();
            _reservations.Add(request.Endpoint);
            _subnet ??= ChooseSubnet(out _);
            Reconcile(Pass.Change);
            asker.Tell(request.Reply);
        });
    }

    private void DropEndedReservations() => _reservations.RemoveWhere(endpoint =>
        View?.Networks.Values.Any(network => network.Endpoints.ContainsKey(endpoint)) != true);

    /// <summary>
    /// Lists the pools each time the bridge is created, because dockerd may have restarted with others. If the call
    /// fails, the last ones apply.
    /// </summary>
    private void WithPools(Action then)
    {
        if (_subnet is not null || _settings.OwnSubnet is not null)
        {
            then();
            return;
        }

        Await(
            _engine.ListPoolsAsync(holdsStart: true),
            pools => new PoolsListed(pools, then),
            _ => new PoolsListed(null, then));
    }

    private void Answer(ConnectGatewayBridge request, bool isBeside, IActorRef asker)
    {
        string? refusal = Lease(request, isBeside);
        asker.Tell(refusal is null ? Acknowledged.Instance : new Refused(refusal, RefusalCode.StepFailed));
    }

    private string? Lease(ConnectGatewayBridge request, bool isBeside)
    {
        bool isOfEndpoint = request is { Nat: not null, ProcessId: 0 };
        if ((isOfEndpoint ? 0 : _kernel.NamespaceOf(request.ProcessId)) is not { } sandbox)
        {
            return $"the container's process {request.ProcessId} is gone";
        }

        bool takesIpv6 = _settings.OwnIpv6Subnet is not null || isOfEndpoint || request.Nat?.Ipv6Address is not null;
        if (!takesIpv6 && request.Ports.FirstOrDefault(port => port.HostAddress is { AddressFamily: AddressFamily.InterNetworkV6 }) is { } port)
        {
            return $"cannot publish on {port.HostAddress}, because {GatewayLinks.FullName} carries only IPv4: publish on an IPv4 address, or set {Ipv6SubnetKey}";
        }

        string refused = "";
        if ((_subnet ?? ChooseSubnet(out refused)) is not { } subnet)
        {
            return $"{GatewayLinks.FullName} cannot be created: {refused}";
        }

        ConnectGatewayBridge asked = _leases.OfContainer(request, sandbox);
        if (_leases.Add(asked, sandbox, subnet, isBeside, _kernel.PortError) is { } refusal)
        {
            return refusal;
        }

        _leases.AddUser(asked.Endpoint, request.Endpoint);
        _subnet = subnet;
        return ApplyOrRollBack(asked.Endpoint);
    }

    /// <summary>Programs a new lease into the kernel, and rolls it back on failure.</summary>
    private string? ApplyOrRollBack(EndpointId endpoint)
    {
        string?[] keys = [GatewayLinks.NameOf(endpoint), _leases.All[endpoint].Nat?.Network.ToString()];
        string[] messages = [.. Reconcile(Pass.Change).Faults
            .Where(fault => fault.Object == KernelObject.Bridge || keys.Contains(fault.Key))
            .Select(fault => fault.Message)];
        if (messages.Length == 0)
        {
            return null;
        }

        _leases.Remove(endpoint);
        Reconcile(Pass.Change);
        return string.Join("; ", messages);
    }

    /// <summary>Replies first, so that deleting the veth does not delay a container's stop.</summary>
    private void Disconnect(DisconnectGatewayBridge request)
    {
        Sender.Tell(Acknowledged.Instance);
        if (_leases.RemoveUser(request.Endpoint))
        {
            Reconcile(Pass.Change);
        }
    }

    private void OnLingered()
    {
        DropEndedReservations();
        if (_leases.All.IsEmpty && _reservations.Count == 0)
        {
            _subnet = null;
            Reconcile(Pass.Change);
        }
    }

    private Block? ChooseSubnet(out string refusal)
    {
        IEnumerable<Block> mesh = View?.Networks.Values.SelectMany(network => network.Record.Ipv4Subnets.All) ?? [];
        Block[] taken = [.. mesh, .. _kernel.Routes()];
        return GatewaySubnets.Choose(_settings.OwnSubnet, SubnetKey, _pools.ForOurs(), taken, out refusal, _pools.Kind);
    }

    private sealed record Lingered;

    private sealed record ForwardingAsked(string? Failure, Action Then);

    private sealed record PoolsListed(ImmutableArray<AddressPool>? Pools, Action Then);
}
