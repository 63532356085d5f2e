using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Transit;

/// <summary>
/// Reconciles the transit links, which exist while the mesh has ingress ports, exit hosts, exported bridges or routed
/// networks.
/// </summary>
public sealed class TransitActor : Reconciler<TransitPlan>
{
    private readonly IngressServices _services = new();
    private readonly ITransitKernel _kernel;
    private TransitState? _published;
    private IDisposable? _watch;

    public TransitActor(ITransitKernel kernel, IActorRef mesh)
        : base(new("transit", TimeSpan.FromSeconds(10)) { FollowsFirewall = true }, mesh)
    {
        _kernel = kernel;
        ReceiveNewest<SettingChanged>(_ => RestoreSettings());
        Receive<GetTransitState>(_ =>
        {
            if (_published is not null)
            {
                Sender.Tell(_published);
            }
        });
    }

    protected override string Title => "the transit links";

    /// <summary>A host without a record of its own has either left the mesh, and removes its links, or has yet to announce itself.</summary>
    protected override bool IsReady => View is { } view && (view.Nodes.ContainsKey(view.Self) || Applied is not null || !Faults.IsEmpty);

    protected override bool IsAffected(MeshView former, MeshView view)
    {
        bool hadIngress = !_services.All.IsEmpty;
        return HasIngress(view) != hadIngress || !HostPaths.AreSame(former, view)
            || BridgePlan.IsWanted(former) != BridgePlan.IsWanted(view)
            || !ReferenceEquals(former.Attributes, view.Attributes) || former.Edges != view.Edges;
    }

    protected override TransitPlan? Desire() =>
        (NeedsAllPeers(View!) || BridgePlan.IsWanted(View!)) && TransitPlan.Of(View!, NeedsAllPeers(View!)) is { } plan
            ? plan with { HasIpv6 = _kernel.ForwardsIpv6() }
            : null;

    protected override KernelResult Apply(TransitPlan desired)
    {
        IActorRef self = Self;
        KernelResult result = new();
        result.Try(KernelObject.Setting, Title, () =>
            _watch ??= _kernel.WatchSettings(() => self.Tell(new SettingChanged(), ActorRefs.NoSender)));
        result.Add(_kernel.Reconcile(desired));
        return result;
    }

    protected override void PostStop()
    {
        _watch?.Dispose();
        base.PostStop();
    }

    protected override KernelResult Remove() => _kernel.Remove();

    protected override void OnDue(Pass pass)
    {
        if (!IsReady)
        {
            return;
        }

        Reconcile(pass);
        TransitState state = new(Faults.IsEmpty
            && Applied is { } plan
            && plan.Peers.Select(peer => peer.IsTunnelled).Distinct().All(plan.CarriesIpv6));
        if (state != _published)
        {
            _published = state;
            Context.System.EventStream.Publish(state);
        }
    }

    /// <summary>udev gives every new link the host's default sysctls, so this does not count as a repair.</summary>
    private void RestoreSettings()
    {
        if (Applied is { } plan)
        {
            Record(_kernel.Reconcile(plan));
        }
    }

    private bool NeedsAllPeers(MeshView view) => HasIngress(view) || ExitHosts.AnyIn(view);

    private bool HasIngress(MeshView view)
    {
        _services.Follow(view);
        return !_services.All.IsEmpty;
    }

    private sealed record SettingChanged;
}

/// <summary>On the event stream after the transit actor's first pass, and after each change.</summary>
/// <param name="CarriesIpv6">This host has transit links, and IPv6 is set up on all of them.</param>
public sealed record TransitState(bool CarriesIpv6);

/// <summary>To the transit actor, from a new subscriber. Reply: the last <see cref="TransitState"/>, if any.</summary>
public sealed record GetTransitState;

/// <summary>This host's transit links, with their routes and rules. Operations are idempotent; kernel errors are reported, not thrown.</summary>
public interface ITransitKernel : IBlockingAdapter
{
    /// <summary>Whether the operator has left IPv6 on, and switched its forwarding on.</summary>
    bool ForwardsIpv6();

    KernelResult Reconcile(TransitPlan plan);

    KernelResult Remove();

    /// <summary>Calls back, from any thread, when a sysctl of a link has changed; null if none can.</summary>
    IDisposable? WatchSettings(Action changed);
}
