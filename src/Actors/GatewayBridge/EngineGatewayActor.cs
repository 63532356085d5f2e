using MeshNet.Actors.Firewall;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>Creates docker_gwbridge before Docker does, on a subnet that does not overlap the mesh, and reconciles it.</summary>
internal sealed class EngineGatewayActor : Reconciler<EngineGateway>
{
    private const string NetworkName = EngineGateway.NetworkName;
    private const string SubnetKey = "meshnet.egress.docker-gwbridge-subnet";
    private const string Ipv6SubnetKey = "meshnet.egress.docker-gwbridge-ipv6-subnet";

    private readonly IEngineGateway _engine;
    private readonly IGatewayKernel _kernel;
    private readonly GatewaySettings _settings;
    private readonly IHostFirewall? _firewall;
    private EngineGateway? _found;
    private string[] _flaws = [];
    private bool _isBusy;

    public EngineGatewayActor(IEngineGateway engine, IGatewayKernel kernel, GatewaySettings settings, IHostFirewall? firewall)
        : base(settings.Reconciler, mesh: null)
    {
        (_engine, _kernel, _settings, _firewall) = (engine, kernel, settings, firewall);
        Receive<Found>(found => OnFound(found.Gateway, found.Pools));
        Receive<AwaitEngineGateway>(Isolate);
        Receive<Changed>(_ => Find());
        Receive<Failed>(failed => Fail(failed.Object, failed.Reason));
    }

    protected override string Title => NetworkName;

    protected override string Subject => NetworkName;

    protected override bool IsAffected(MeshView former, MeshView view) => false;

    /// <summary>The engine owns the bridge, so its rules should match what the engine says of it.</summary>
    protected override EngineGateway? Desire() => _found is { Subnet: not null } ? _found with { Containers = 0 } : null;

    protected override KernelResult Apply(EngineGateway desired) => _kernel.ReconcileEngineGateway(desired);

    protected override bool IsEffective() => _firewall?.LacksEgress(NetworkName) != true;

    protected override IEnumerable<Problem> Problems() => _flaws.Length == 0 ? [] : [GatewayProblems.Misconfigured.Raise(NetworkName, string.Join("; ", _flaws))];

    protected override void OnDue(Pass pass)
    {
        if (IsReady && !_isBusy)
        {
            _isBusy = true;
            Find();
        }
    }

    /// <summary>At a boot, Docker starts containers before its API tells anything about the bridge.</summary>
    private void Isolate(AwaitEngineGateway request)
    {
        Record(_kernel.IsolateEngineGateway());
        Sender.Tell(request.Reply);
    }

    private void Find() => Await(FindAsync(), found => found, exception => new Failed(KernelObject.Engine, exception.Message));

    private async Task<Found> FindAsync() => new(await _engine.FindAsync(), new(await _engine.ListPoolsAsync(holdsStart: false), _settings.AutomaticPool));

    private void OnFound(EngineGateway? gateway, GatewayPools pools)
    {
        string[] flaws = gateway is { IsUnsupportedByEngine: false } ? [.. Flaws(gateway, pools)] : [];
        (_found, _flaws) = (gateway, []);
        if (gateway is null)
        {
            Create(pools);
        }
        else if (flaws.Length > 0 && gateway is { IsOurs: true, Containers: 0 })
        {
            Log.Info("removing {0} to recreate it: {1}", NetworkName, string.Join("; ", flaws));
            AwaitChange(_engine.RemoveAsync);
        }
        else
        {
            _flaws = flaws;
            Finish();
            Reconcile(Pass.Resync);
        }
    }

    private void Create(GatewayPools pools)
    {
        Block[] taken = [.. Taken(), .. _kernel.Routes()];
        if (GatewaySubnets.Choose(_settings.EngineSubnet, SubnetKey, pools.ForEngine(), taken, out string refusal, pools.Kind) is not { } subnet)
        {
            Fail(KernelObject.Bridge, refusal);
            return;
        }

        Log.Info("creating {0} with the subnet {1}", NetworkName, subnet);
        AwaitChange(() => _engine.CreateAsync(subnet, subnet.Start + 1, _settings.EngineIpv6Subnet));
    }

    private void AwaitChange(Func<Task> change)
    {
        Context.Parent.Tell(new EngineGatewayChanging(IsInProgress: true));
        Await(change(), () => new Changed(), exception => new Failed(KernelObject.Bridge, exception.Message));
    }

    private void Fail(KernelObject kind, string reason)
    {
        Record(new KernelResult().Failed(kind, NetworkName, reason), isComplete: true);
        Finish();
    }

    private void Finish()
    {
        _isBusy = false;
        Context.Parent.Tell(new EngineGatewayChanging(IsInProgress: false));
    }

    private IEnumerable<string> Flaws(EngineGateway gateway, GatewayPools pools)
    {
        if (gateway.LacksDefaultBinding)
        {
            yield return "it is older than dockerd's host_binding_ipv4, so a -p opens at all addresses";
        }

        if (!gateway.Masquerades)
        {
            yield return "it does not masquerade its containers' traffic (enable_ip_masquerade is not true)";
        }

        if (_settings.EngineSubnet is { } wanted && gateway.Subnet != wanted)
        {
            yield return $"its subnet is {gateway.Subnet?.ToString() ?? "not IPv4"}, but {SubnetKey} is {wanted}";
        }

        if (_settings.EngineIpv6Subnet is { } ipv6 && gateway.Ipv6 != ipv6)
        {
            yield return $"its IPv6 subnet is {gateway.Ipv6?.ToString() ?? "missing"}, but {Ipv6SubnetKey} is {ipv6}";
        }

        if (gateway.Subnet is { } subnet && (Overlap(subnet) ?? pools.Flaw(subnet, wasChosen: gateway.IsOurs && _settings.EngineSubnet is null)) is { } flaw)
        {
            yield return flaw;
        }
    }

    private string? Overlap(Block subnet) =>
        View!.Networks.Values.FirstOrDefault(network => network.Record.Overlaps(subnet)) is { } network
            ? $"its subnet {subnet} overlaps {string.Join(", ", network.Record.Ipv4Texts)} of network {network.Record.Name}"
            : null;

    private IEnumerable<Block> Taken() =>
        View!.Networks.Values.SelectMany(network => network.Record.Ipv4Subnets.All);

    private sealed record Found(EngineGateway? Gateway, GatewayPools Pools);

    private sealed record Changed;

    private sealed record Failed(KernelObject Object, string Reason);
}
