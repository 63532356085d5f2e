using MeshNet.Actors.Dns;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Expose;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Expose;

/// <summary>
/// Reconciles the host's side of its exposed networks: firewall rules, addresses, virtual IPs and DNS. The veths are the driver's, like those of containers.
/// </summary>
public sealed class ExposeActor : Reconciler<ExposePlan>
{
    private const int WaitingMax = 64;

    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);

    private readonly IExposeKernel _kernel;
    private readonly OwnEndpoints _own = new();
    private readonly NameTables _tables = new(Context.System);
    private readonly SortedSet<EndpointId> _hostEndpoints = [];
    private readonly List<IActorRef> _waiting = [];

    /// <summary>The exposed networks that are not in the plan, and why.</summary>
    private readonly List<(string Network, string Reason)> _withheld = [];

    public ExposeActor(IExposeKernel kernel, IActorRef mesh)
        : base(new("expose", TimeSpan.FromSeconds(10)) { FollowsFirewall = true }, mesh)
    {
        _kernel = kernel;
        Receive<HostLinksChanged>(_ => Reconcile(Pass.Change));
        Receive<AwaitExposures>(request =>
        {
            // Behind the view in the mailbox, so that the answer is never about an older one.
            Self.Tell(request.View);
            Self.Forward(new Wait());
        });
        Receive<Wait>(_ =>
        {
            _waiting.Add(Sender);
            Reconcile(Pass.Resync);
            StartOnce(nameof(Expire), new Expire(), s_answerTimeout);
        });
        Receive<Expire>(_ => Answer());
    }

    protected override string Title => "exposed networks";

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<HostLinksChanged>(Self);
        base.PreStart();
    }

    protected override ExposePlan? Desire()
    {
        _hostEndpoints.UnionWith(_own.Follow(View!).Where(endpoint => endpoint.IsHost).Select(endpoint => endpoint.Id));
        (NetworkView Network, EndpointView Endpoint)[] exposed = _hostEndpoints.Count == 0 ? [] : [.. _own.All.Where(own => _hostEndpoints.Contains(own.Endpoint.Id))];
        _hostEndpoints.IntersectWith(exposed.Select(own => own.Endpoint.Id));
        _withheld.Clear();
        if (exposed.Length == 0)
        {
            return null;
        }

        _tables.Update(View!);
        (NetworkId Network, Exposure? Exposure)[] all = [.. exposed.Select(own => (own.Network.Id, Plan(own.Network.Record, own.Endpoint)))];
        NameTable names = new(all.Where(one => one.Exposure is not null).Select(one => _tables.Names(one.Network)!))
        {
            OnAmbiguous = _tables.OnAmbiguous,
        };
        _kernel.Publish(names);
        return new([.. all.Select(one => one.Exposure).OfType<Exposure>()], names.VirtualIps);
    }

    protected override KernelResult Apply(ExposePlan desired) => _kernel.Reconcile(desired);

    protected override KernelResult? Change(ExposePlan applied, ExposePlan desired) => applied.HasSameExposures(desired) ? _kernel.Balance(desired.VirtualIps) : null;

    protected override KernelResult Remove() => _kernel.Remove();

    protected override IEnumerable<Problem> Problems() => _withheld.Select(one => ExposeProblems.Unreachable.Raise(one.Network, (network: one.Network, reason: one.Reason)));

    protected override void OnSettled()
    {
        if (_waiting.Count > 0 && ((_withheld.Count == 0 && Faults.IsEmpty) || _waiting.Count >= WaitingMax))
        {
            Answer();
        }
    }

    /// <summary>The host's other routes come first (I11): one that appears later, such as a VPN's, suspends the exposure.</summary>
    private Exposure? Plan(NetworkRecord network, EndpointView endpoint)
    {
        string reason = "its interface is missing";
        try
        {
            if (View!.Conflicts.Any(conflict => conflict.Type == ConflictProblems.HostSubnet && conflict.Subject == network.Name))
            {
                reason = "its subnet overlaps another route or network of this host";
            }
            else if (_kernel.FindLink(OverlayLinks.HostEndOf(endpoint.Id)) is { } index)
            {
                return new(network, new(endpoint.Id, endpoint.Address, endpoint.Mac), index);
            }
        }
        catch (IOException failure)
        {
            reason = failure.Message;
        }

        _withheld.Add((network.Name, reason));
        return null;
    }

    private void Answer()
    {
        ExposeStatus status = new(_kernel.DnsServer, _kernel.UsesResolved, [.. _withheld, .. Faults.Select(fault => ("", fault.Problem?.Message ?? fault.Message))]);
        _waiting.ForEach(asker => asker.Tell(status));
        _waiting.Clear();
        Timers.Cancel(nameof(Expire));
    }

    private sealed record Wait;

    private sealed record Expire;
}
