using System.Net.Sockets;
using MeshNet.Actors.Driver;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>
/// Reconciles MeshNet's gateway bridge. It is created for the first container and removed some time after the last; each container gets eth1, an address, a default
/// route, masquerade and its published ports. State left by a previous daemon is adopted.
/// </summary>
internal sealed class OwnGatewayActor : ReceiveActor, IWithTimers, IBlocks
{
    /// <summary>The prefix of every refusal.</summary>
    public const string NoEgress = "the container has no egress: ";

    private const string ReconcileTimer = "reconcile";
    private const string RetryTimer = "retry";
    private const string LingerTimer = "linger";
    private const string SubnetKey = "meshnet.egress.meshnet-gwbridge-subnet";
    private const string Ipv6SubnetKey = "meshnet.egress.meshnet-gwbridge-ipv6-subnet";

    private readonly IGatewayKernel _kernel;
    private readonly GatewaySettings _settings;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly GatewayLeases _leases = new();
    private readonly BackOff _backOff;
    private readonly RepairLog _repairs;
    private MeshView? _view;
    private Block? _subnet;
    private ImmutableSortedDictionary<EndpointId, GatewayLease>? _applied;
    private ImmutableArray<KernelFault> _faults = [];

    public OwnGatewayActor(IGatewayKernel kernel, GatewaySettings settings)
    {
        _kernel = kernel;
        _settings = settings;
        _backOff = new(settings.RetryDelayMin, settings.RetryDelayMax);
        _repairs = new(GatewayLinks.FullName, _log);

        Receive<MeshView>(view => _view = view);
        Receive<ConnectGatewayBridge>(Connect);
        Receive<DisconnectGatewayBridge>(Disconnect);
        Receive<Reconcile>(_ => Resync());
        Receive<Remove>(_ => OnLingered());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        // Request the view, so that a restarted actor need not wait for the next change.
        Context.Parent.Tell(GetMeshView.Instance);
        InheritedGateway state = _kernel.Read();
        _subnet = state.Subnet;
        _leases.Restore(state.Leases);
        Resync();
        Timers.StartPeriodicTimer(ReconcileTimer, new Reconcile(), _settings.ReconcileInterval);
    }

    private void Connect(ConnectGatewayBridge request)
    {
        uint? gateway = _subnet is { } existing ? existing.Start + 1 : null;
        bool isBeside = _kernel.HasDefaultRoute(request.ProcessId, except: gateway);
        if (isBeside && request.Ports.IsEmpty)
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        string? refusal = Lease(request, isBeside);
        Sender.Tell(refusal is null ? Acknowledged.Instance : new Refused(NoEgress + refusal));
    }

    private string? Lease(ConnectGatewayBridge request, bool isBeside)
    {
        if (_kernel.NamespaceOf(request.ProcessId) is not { } sandbox)
        {
            return $"the container's process {request.ProcessId} is gone";
        }

        if (_settings.OwnIpv6Subnet is null && request.Ports.FirstOrDefault(port => port.HostAddress is { AddressFamily: AddressFamily.InterNetworkV6 }) is { } port)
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

        _subnet = subnet;
        return ApplyOrRollBack(asked.Endpoint);
    }

    /// <summary>Programs a new lease into the kernel, and rolls it back on failure.</summary>
    private string? ApplyOrRollBack(EndpointId endpoint)
    {
        Apply(_kernel.Apply(Plan()));
        string[] messages = [.. _faults
            .Where(fault => fault.Object == KernelObject.Bridge || fault.Key == GatewayLinks.NameOf(endpoint))
            .Select(fault => fault.Message)];
        if (messages.Length == 0)
        {
            return null;
        }

        _leases.Remove(endpoint);
        Apply(_kernel.Apply(Plan()));
        return string.Join("; ", messages);
    }

    /// <summary>Replies first, so that deleting the veth does not delay a container's stop.</summary>
    private void Disconnect(DisconnectGatewayBridge request)
    {
        Sender.Tell(Acknowledged.Instance);
        if (_leases.All.ContainsKey(request.Endpoint))
        {
            _leases.Remove(request.Endpoint);
            Apply(_kernel.Apply(Plan()));
        }
    }

    private void Resync()
    {
        if (_subnet is null)
        {
            Report();
            return;
        }

        bool wasInSync = _faults.IsEmpty && ReferenceEquals(_applied, _leases.All);
        GatewayReport report = _kernel.Reconcile(Plan());
        if (wasInSync)
        {
            _repairs.Add(report.Edits);
        }

        Apply(report);
    }

    private void Apply(GatewayReport report)
    {
        _applied = _leases.All;
        foreach (EndpointId ended in report.Ended)
        {
            _leases.Remove(ended);
        }

        SetFaults(report.Faults);
        if (_leases.All.IsEmpty && !Timers.IsTimerActive(LingerTimer))
        {
            Timers.StartSingleTimer(LingerTimer, new Remove(), _settings.Linger);
        }

        Report();
    }

    private void OnLingered()
    {
        if (!_leases.All.IsEmpty)
        {
            return;
        }

        GatewayReport report = _kernel.Remove();
        SetFaults(report.Faults);
        if (report.Succeeded)
        {
            _subnet = null;
            _applied = null;
        }

        Report();
    }

    private void SetFaults(ImmutableArray<KernelFault> faults)
    {
        foreach (KernelFault fault in faults.Except(_faults))
        {
            _log.Warning("{0}: {1}", GatewayLinks.FullName, fault.Message);
        }

        _faults = faults;
        if (faults.IsEmpty)
        {
            _backOff.Reset();
        }
        else if (!Timers.IsTimerActive(RetryTimer))
        {
            Timers.StartSingleTimer(RetryTimer, new Reconcile(), _backOff.Next());
        }
    }

    private GatewayPlan Plan() => new(_subnet!.Value, _leases.All) { Ipv6 = _settings.OwnIpv6Subnet };

    private Block? ChooseSubnet(out string refusal)
    {
        IEnumerable<Block> mesh = _view?.Networks.Values.SelectMany(network => network.Record.Ipv4Subnets.All) ?? [];
        Block[] taken = [.. mesh, _settings.AutomaticPool, .. _kernel.Routes()];
        return GatewaySubnets.Choose(_settings.OwnSubnet, SubnetKey, GatewaySubnets.ForOurs(), taken, out refusal);
    }

    private void Report() => Context.Parent.Tell(new OwnSnapshot(
        _subnet is null ? null : Plan(), _faults, _repairs.Count, _repairs.Last));

    private sealed record Reconcile;

    private sealed record Remove;
}
