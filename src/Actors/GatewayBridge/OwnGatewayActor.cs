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

    /// <summary>The requests whose leases wait for the next pass. Those of a boot share few passes.</summary>
    private readonly List<(EndpointId Lease, Action<string?> Reply)> _waiting = [];

    /// <summary>Null while there should be no bridge.</summary>
    private Block? _subnet;
    private GatewayPools _pools;
    private IDisposable? _watch;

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
        Receive<ConnectEndpoint>(Connect);
        Receive<PublishPorts>(Publish);
        Receive<ReserveOwnGateway>(Reserve);
        Receive<CheckPorts>(Check);
        Receive<DisconnectGatewayBridge>(Disconnect);
        Receive<Lingered>(_ => OnLingered());
        Receive<LinkDeleted>(OnLinkDeleted);
        Receive<LeasesDue>(_ => Program(Pass.Change));
    }

    protected override string Title => GatewayLinks.FullName;

    protected override string Subject => GatewayLinks.FullName;

    /// <summary>A host that never had the bridge has nothing to remove.</summary>
    protected override bool IsReady => _subnet is not null || Applied is not null || !Faults.IsEmpty;

    private GatewayStatus Status => new(_subnet, [.. _leases.All.Values]);

    protected override void PreStart()
    {
        base.PreStart();
        InheritedGateway state = _kernel.Read();
        _subnet = state.Subnet;
        _leases.Restore(state.Leases.Select(lease =>
            lease.Kind is EndpointLease ? lease with { Ports = AtDefaultAddress(lease.Ports) } : lease));
        Self.Tell(Pass.Resync);
    }

    protected override void PostStop()
    {
        _watch?.Dispose();
        base.PostStop();
    }

    protected override bool IsAffected(MeshView former, MeshView view) => false;

    protected override GatewayPlan? Desire()
    {
        bool needsIpv6 = _leases.All.Values.Any(lease => lease.Kind is INatLease { Nat.Ipv6Address: not null });
        return _subnet is not { } subnet ? null : new(subnet, _leases.All)
        {
            Ipv6 = _settings.OwnIpv6Subnet ?? (needsIpv6 ? s_automaticIpv6 : null),
            IsIpv6Automatic = _settings.OwnIpv6Subnet is null,
            IsIpv6Proxied = needsIpv6 && !_kernel.IsForwardingIpv6(),
        };
    }

    protected override KernelResult Apply(GatewayPlan desired)
    {
        IActorRef self = Self;
        KernelResult watching = new();
        watching.Try(KernelObject.Setting, Title, () =>
            _watch ??= _kernel.WatchDeletions(name => self.Tell(new LinkDeleted(name), ActorRefs.NoSender)));
        return _kernel.Reconcile(desired).Add(watching);
    }

    protected override KernelResult? Change(GatewayPlan applied, GatewayPlan desired) => _kernel.Apply(desired);

    protected override KernelResult Remove() => _kernel.Remove();

    protected override bool IsEffective() => _firewall?.LacksEgress(GatewayLinks.Bridge) != true;

    /// <summary>First drops the leases of containers that have ended, so that removing their rules is not taken for a repair.</summary>
    protected override void OnDue(Pass pass)
    {
        Drop(HasEnded);
        Program(pass);
    }

    protected override void OnSettled()
    {
        if (_subnet is not null && _leases.All.IsEmpty)
        {
            StartOnce(LingerTimer, new Lingered(), _settings.Linger);
        }

        Context.Parent.Tell(Status);
    }

    private static object ReplyTo(string? refusal, object success) =>
        refusal is null ? success : new Refused(refusal, RefusalCode.StepFailed);

    private static Action<string?> Acknowledge(IActorRef asker) =>
        refusal => asker.Tell(ReplyTo(refusal, Acknowledged.Instance));

    /// <summary>Docker applies its <c>host_binding_ipv4</c> only in its own bridge driver.</summary>
    private ImmutableArray<PublishedPort> AtDefaultAddress(ImmutableArray<PublishedPort> ports)
    {
        IPAddress? usual = ports.Any(port => port.HostAddress is null) ? _engine.ReadDefaultBinding() : null;
        return [.. ports.Select(port => port with { HostAddress = port.HostAddress ?? usual })];
    }

    private bool HasEnded(GatewayLease lease) => lease.Kind switch
    {
        ProcessLease kind => _kernel.NamespaceOf(kind.ProcessId) != kind.Namespace,
        EndpointLease kind when View is { KeepsUnknown: false } view && view.Revision >= _revision =>
            view.Networks.GetValueOrDefault(kind.Nat.Network)?.Endpoints.ContainsKey(lease.Endpoint) != true,
        _ => false,
    };

    private void Drop(Func<GatewayLease, bool> isOver)
    {
        foreach (GatewayLease ended in _leases.All.Values.Where(isOver))
        {
            _leases.Remove(ended.Endpoint);
        }
    }

    /// <summary>An address has one holder, so a lease with the same one has outlived its container.</summary>
    private void DropFormerHolder(EndpointId endpoint, NatEndpoint nat) => Drop(other => other.Endpoint != endpoint
        && other.Kind is INatLease { Nat: var held }
        && held.Network == nat.Network
        && held.Addresses.Intersect(nat.Addresses).Any());

    private void Connect(ConnectEndpoint request)
    {
        DropFormerHolder(request.Endpoint, request.Nat);
        _revision = Math.Max(_revision, request.Revision);
        IActorRef asker = Sender;
        WithIpv6Forwarding(request.Nat, () => WithPools(() =>
        {
            LeaseRequest wanted = new(request.Endpoint, request.ContainerId, new EndpointLease(request.Nat), []);
            Lease(wanted, request.Endpoint, refusal => asker.Tell(ReplyTo(refusal, Status)));
        }));
    }

    private void Publish(PublishPorts ports)
    {
        if (_leases.All.GetValueOrDefault(ports.Endpoint) is not { Kind: EndpointLease } lease)
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        // The ports of a container that ended while the daemon was down must be free for its successor.
        Drop(other => other.Kind is EndpointLease && other != lease && HasEnded(other));
        LeaseRequest request = new(lease.Endpoint, lease.ContainerId, lease.Kind, AtDefaultAddress(ports.Ports));
        _leases.Withdraw(request);
        Lease(request, lease.Endpoint, Acknowledge(Sender));
    }

    private void Connect(ConnectGatewayBridge request)
    {
        uint? gateway = _subnet is { } existing ? existing.Start + 1 : null;
        if (request.Nat is { } nat)
        {
            DropFormerHolder(request.Endpoint, nat);
            gateway = nat.Ipv4Address is { } inside ? Ipv4.ToUnit(inside.Gateway) : null;
        }

        request = request with { Ports = _leases.Unpublished(request) };
        bool hasOtherRoute = _kernel.HasDefaultRoute(request.ProcessId, except: gateway);
        if (hasOtherRoute && request.Ports.IsEmpty)
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        IActorRef asker = Sender;
        LeaseRole role = hasOtherRoute ? LeaseRole.PortsOnly : LeaseRole.DefaultRoute;
        WithIpv6Forwarding(request.Nat, () => WithPools(() => LeaseToProcess(request, role, Acknowledge(asker))));
    }

    private void WithIpv6Forwarding(NatEndpoint? nat, Action then)
    {
        if (nat?.Ipv6Address is null || !_kernel.CanEnableIpv6Forwarding())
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

        GatewayPorts.Settle(
            AtDefaultAddress(request.Ports), [.. _leases.All.Values], _kernel.PortError, out string refusal);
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
            Program(Pass.Change);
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

    private void LeaseToProcess(ConnectGatewayBridge request, LeaseRole role, Action<string?> reply)
    {
        if (_kernel.NamespaceOf(request.ProcessId) is not { } sandbox)
        {
            reply($"the container's process {request.ProcessId} is gone");
            return;
        }

        bool takesIpv6 = _settings.OwnIpv6Subnet is not null || request.Nat?.Ipv6Address is not null;
        if (!takesIpv6 && request.Ports.FirstOrDefault(port => port.HostAddress is { AddressFamily: AddressFamily.InterNetworkV6 }) is { } port)
        {
            reply($"cannot publish on {port.HostAddress}, because {GatewayLinks.FullName} carries only IPv4: "
                + $"publish on an IPv4 address, or set {Ipv6SubnetKey}");
            return;
        }

        ProcessLease kind = request.Nat is { } nat
            ? new LabelLease(request.ProcessId, sandbox, nat)
            : new InterfaceLease(request.ProcessId, sandbox) { FirstInterface = request.FirstInterface };
        ConnectGatewayBridge asked = _leases.OfContainer(request, sandbox);
        Lease(new(asked.Endpoint, asked.ContainerId, kind with { Role = role }, asked.Ports), request.Endpoint, reply);
    }

    /// <param name="reply">Gets null once the lease is in the kernel; otherwise the reason.</param>
    private void Lease(LeaseRequest asked, EndpointId user, Action<string?> reply)
    {
        string refused = "";
        if ((_subnet ?? ChooseSubnet(out refused)) is not { } subnet)
        {
            reply($"{GatewayLinks.FullName} cannot be created: {refused}");
            return;
        }

        if (_leases.Add(asked, subnet, _kernel.PortError) is { } refusal)
        {
            // Other leases may have ended or lost ports for this request.
            Program(Pass.Change);
            reply(refusal);
            return;
        }

        _leases.AddUser(asked.Endpoint, user);
        _subnet = subnet;
        _waiting.Add((asked.Endpoint, reply));
        Coalesce(new LeasesDue());
    }

    /// <summary>Runs a pass, rolls back the new leases that it could not program, and answers their requests.</summary>
    private void Program(Pass pass)
    {
        List<KernelFault> faults = Reconcile(pass).Faults;
        (EndpointId Lease, Action<string?> Reply, string? Refusal)[] outcomes =
            [.. _waiting.Select(one => (one.Lease, one.Reply, FindRefusal(one.Lease, faults)))];
        _waiting.Clear();
        HashSet<EndpointId> failed = [.. outcomes.Where(one => one.Refusal is not null).Select(one => one.Lease)];
        if (failed.Count > 0)
        {
            Drop(lease => failed.Contains(lease.Endpoint));
            Reconcile(Pass.Change);
        }

        Array.ForEach(outcomes, one => one.Reply(one.Refusal));
    }

    private string? FindRefusal(EndpointId endpoint, List<KernelFault> faults)
    {
        if (_leases.All.GetValueOrDefault(endpoint) is not { } lease)
        {
            return "the container has ended meanwhile";
        }

        string?[] keys = [GatewayLinks.NameOf(endpoint), (lease.Kind as INatLease)?.Nat.Network.ToString()];
        KernelFault[] own = [.. faults.Where(fault => fault.Object == KernelObject.Bridge || keys.Contains(fault.Key))];
        return own.Length == 0 ? null : string.Join("; ", own.Select(fault => fault.Message));
    }

    /// <summary>Replies first, so that deleting the veth does not delay a container's stop.</summary>
    private void Disconnect(DisconnectGatewayBridge request)
    {
        Sender.Tell(Acknowledged.Instance);
        if (_leases.RemoveUser(request.Endpoint))
        {
            Program(Pass.Change);
        }
    }

    /// <summary>Every container's end deletes a veth, which is no reason for a resync.</summary>
    private void OnLinkDeleted(LinkDeleted link)
    {
        bool isWanted = link.Name == GatewayLinks.Bridge
            ? _subnet is not null
            : _leases.All.Values.Any(lease => GatewayLinks.NameOf(lease.Endpoint) == link.Name && !HasEnded(lease));
        if (isWanted)
        {
            Self.Tell(new KernelChanged());
        }
    }

    private void OnLingered()
    {
        DropEndedReservations();
        if (_leases.All.IsEmpty && _reservations.Count == 0)
        {
            _subnet = null;
            Program(Pass.Change);
        }
    }

    private Block? ChooseSubnet(out string refusal)
    {
        IEnumerable<Block> mesh = View?.Networks.Values.SelectMany(network => network.Record.Ipv4Subnets.All) ?? [];
        Block[] taken = [.. mesh, .. _kernel.Routes()];
        return GatewaySubnets.Choose(_settings.OwnSubnet, SubnetKey, _pools.ForOurs(), taken, out refusal, _pools.Kind);
    }

    private sealed record Lingered;

    private sealed record LeasesDue;

    private sealed record LinkDeleted(string Name);

    private sealed record ForwardingAsked(string? Failure, Action Then);

    private sealed record PoolsListed(ImmutableArray<AddressPool>? Pools, Action Then);
}
