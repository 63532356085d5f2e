using System.Runtime.CompilerServices;
using MeshNet.Actors.Dns;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Policy;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>
/// Reconciles the egress lists of this host's containers, and its work as an exit host. Docker creates a container's
/// link to the gateway bridge after the join, so new links are held until that one is found
/// (docs/internals/design/egress.md).
/// </summary>
public sealed class EgressActor : Reconciler<EgressPlan>
{
    /// <summary>The host attribute that is set while a container of the host has a list.</summary>
    public const string HasLists = "egress-lists";

    /// <summary>Beyond this many lookups that wait for their container's rules, the oldest time out.</summary>
    private const int WaitingLookupsMax = 1024;

    private static readonly TimeSpan s_startDelay = TimeSpan.FromMilliseconds(50);

    private static readonly ReconcilerOptions s_options =
        new("egress-lists", TimeSpan.FromSeconds(5)) { FollowsFirewall = true, IntervalsPerComparison = 5 };

    private readonly IEgressKernel _kernel;
    private readonly EgressSettings _settings;
    private readonly MeshNodeParts _parts;
    private readonly EgressRecorder _recorder;
    private readonly List<LookupEvent> _waiting = [];
    private readonly List<IActorRef> _joiners = [];

    /// <summary>Saves a container's start from deriving the rules of all others again.</summary>
    private readonly ConditionalWeakTable<LocalContainer, ContainerRules> _rules = [];
    private (MeshView? View, ImmutableSortedSet<NodeId> Dead, EgressSite Site) _rulesInputs;
    private LocalContainers? _local;
    private ImmutableSortedSet<NodeId> _dead = [];
    private ImmutableArray<EgressContainer> _containers = [];
    private ImmutableArray<int> _filtered = [];
    private ImmutableArray<string> _savedRulesets = [];
    private List<Problem> _problems = [];
    private EgressSite? _site;
    private bool _hasReadKernel;
    private bool _inheritsHold;
    private long _starts;

    public EgressActor(IEgressKernel kernel, EgressSettings settings, MeshNodeParts parts)
        : base(s_options, parts.Mesh)
    {
        _kernel = kernel;
        _settings = settings;
        _parts = parts;
        _recorder = new(kernel, Context.System.Scheduler);
        Receive<LocalContainers>(OnContainers);
        Receive<ContainerJoining>(OnJoining);
        Receive<ContainerHeld>(OnHeld);
        Receive<BridgeReady>(ready => EnforceSoon(ready.Asker));
        Receive<JoinsDue>(_ => Enforce());
        Receive<LookupEvent>(OnLookup);
        Receive<GetEgressStatus>(_ => OnGetStatus());
        ReceiveNewest<MembershipView>(OnMembers);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => Log.Debug("{0}: not announced yet: {1}", Title, refused.Reason));
    }

    protected override string Title => "egress lists";

    protected override bool IsReady => _hasReadKernel;

    private bool HoldsNewLinks =>
        !_settings.IsDryRun && (_inheritsHold || _local!.All.Any(one => one.HoldsNewLinks));

    private string Rules => _local!.All.Any(one => one.MayGuardPorts) ? "the container's rules" : "the egress list";

    private bool IsNeeded => !_settings.ExitFor.Rules.IsEmpty
        || !_filtered.IsEmpty
        || _inheritsHold
        || _local!.All.Any(one => one.NeedsRules);

    public static FeatureActor Feature(IEgressKernel kernel, EgressSettings settings)
    {
        FeatureActor feature = FeatureActor.Of("egress-lists", (_, parts) => new EgressActor(kernel, settings, parts));
        return feature with { IsJoinHook = true };
    }

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<LookupEvent>(Self);
        Context.SubscribeToContainers();
        _parts.Membership.Tell(new GetMembershipView());
    }

    protected override bool IsAffected(MeshView former, MeshView view) =>
        !ReferenceEquals(former.Attributes, view.Attributes) || !HostPaths.AreSame(former, view)
        || former.Edges != view.Edges;

    protected override KernelResult Apply(EgressPlan desired) => _kernel.Reconcile(desired, ComparesAll);

    protected override KernelResult Remove() => _kernel.Remove();

    protected override IEnumerable<Problem> Problems() => _containers
        .Where(one => one.Links.Any(link => _kernel.LearnedBy(link.Index).Count >= LearnedAddresses.CountMax))
        .Select(one => EgressProblems.NamesFull.Raise(one.Name, one.Name))
        .Concat(_savedRulesets.Select(file => EgressProblems.SavedRuleset.Raise(file, file)))
        .Concat(_recorder.RefusalNotices(_containers, _site ?? EgressSite.Empty))
        .Concat(_recorder.ConnectionNotices(_containers))
        .Concat(_problems)
        .DistinctBy(problem => problem.Key);

    protected override EgressPlan? Desire()
    {
        MeshView view = View!;
        _containers = [];
        _problems = [];
        if (!IsNeeded)
        {
            return null;
        }

        ExitHosts exits = new(view, _dead);
        EgressSite site = _site ?? EgressSite.Empty;
        ForgetStaleRules(view, site);
        List<ContainerRules> listed = [];
        List<ContainerLink> open = [];
        bool isHolding = HoldsNewLinks;

        // A watched container stays held until its address is known.
        foreach (LocalContainer local in _local!.All.Where(one => !(one.IsWatched && one.IsJoining)))
        {
            if (local.MayHaveList)
            {
                listed.Add(_rules.GetValue(local, one => ContainerRules.Of(one, exits, site)));
            }
            else if (local.Labels is not null || !_inheritsHold)
            {
                // Rules that a previous daemon wrote may come from a label.
                bool mayOpen = local.Labels is not null || local.IsNew;
                open.AddRange((local.Links?.Links ?? [])
                    .Where(link => _filtered.Contains(link.Index) ? mayOpen : isHolding));
            }
        }

        _containers = [.. listed.Select(one => one.Container)];
        _problems = [.. listed.SelectMany(one => one.Problems)];
        List<FilteredLink> filtered = [.. listed.SelectMany(one => one.Filtered)];
        LocalContainer[] watched = [.. _local.All.Where(one => one.IsWatched && !one.HasExited)];

        // A link that keeps its rules may be using an exit host.
        bool needsTransit = !_settings.ExitFor.Rules.IsEmpty || filtered.Count > 0 || !_filtered.IsEmpty;
        return new(
            [.. filtered.OrderBy(one => one.Routes is null).DistinctBy(one => one.Link)],
            [.. open.Except(filtered.Select(one => one.Link))],
            isHolding,
            _settings,
            site,
            needsTransit ? exits.Transit : null)
        {
            Starts = _starts,
            Inbound = InboundPlanner.Plan(_local, _inheritsHold),
            Routed = [.. listed.SelectMany(one => one.Routed).DistinctBy(one => (one.Network, one.Mac))],
            Endpoints = [.. _containers.SelectMany(one => one.Endpoints)],
            Gated = [.. SandboxesOf(one => !_settings.IsDryRun && one.MayHaveList && one.NeedsGate)],
            Ungated = [.. SandboxesOf(one => _settings.IsDryRun || one.HasNoList).Select(one => one.Path)],
            Watched = [.. watched.SelectMany(one => one.Links?.GatewayAddresses ?? [])],
            KeepsWatched = watched.Any(one => one is { Links: null, IsJoining: false, ProcessId: null }),
        };
    }

    protected override void OnDue(Pass pass)
    {
        if (View is not { } view || _local is null)
        {
            return;
        }

        KernelResult reading = new();
        if (pass == Pass.Periodic)
        {
            PublishCounts();
            reading.Try(KernelObject.Setting, "saved rules", () => _savedRulesets = _kernel.FindSavedRulesets());
        }

        reading.Try(KernelObject.Rules, Title, () => ReadKernel(pass));
        Reconcile(pass);
        Record(reading);
        _filtered = [.. _filtered.Union(Applied?.Filtered.Select(one => one.Link.Index) ?? [])];
        _filtered = [.. _filtered.Union(Applied?.Inbound.Links.Select(one => one.Link.Index) ?? [])];
        EgressList offer = (_site ?? EgressSite.Empty).WithResolvers(_settings.ExitFor);
        Announce(view, ExitHosts.Offer, offer.Rules.IsEmpty ? "" : $"{offer}");
        Announce(view, HasLists, _containers.IsEmpty ? "" : "true");
        PublishExitResolvers();
        _waiting.RemoveAll(TryHandle);
    }

    private IEnumerable<SandboxLinks> SandboxesOf(Func<LocalContainer, bool> isChosen) =>
        from container in _local!.All
        where isChosen(container) && container is { HasExited: false, Links.Path.Length: > 0 }
        select container.Links;

    private void ForgetStaleRules(MeshView view, EgressSite site)
    {
        bool hasSameHosts = _rulesInputs.View is { } former && !IsAffected(former, view) && _rulesInputs.Dead == _dead;
        if (!hasSameHosts || _rulesInputs.Site != site)
        {
            _rules.Clear();
        }

        _rulesInputs = (view, _dead, site);
    }

    private void ReadKernel(Pass pass)
    {
        if (!_hasReadKernel)
        {
            (_filtered, _inheritsHold) = _kernel.ReadState();
            _hasReadKernel = true;
        }
        else if (pass == Pass.Periodic && !_filtered.IsEmpty)
        {
            _filtered = _kernel.ReadState().Filtered;
        }

        if (!IsNeeded)
        {
            _site = null;
            return;
        }

        _site = pass == Pass.Change && _site is not null ? _site : _kernel.ReadSite();
        _site = _site.WithAdvertised(View!.Nodes.GetValueOrDefault(View.Self)?.Vtep);
        _inheritsHold &= _local!.All.Any(one => one.MayBeAwaited);
    }

    private void OnContainers(LocalContainers published)
    {
        LocalContainers containers = published.WithUnattached();
        if (_recorder.LosesAny(containers))
        {
            PublishCounts();
        }

        _local = containers;
        _recorder.Follow(containers);
        Coalesce(Pass.Change);
    }

    /// <summary>Has a hook's question come again if this actor has just started, and lacks its inputs.</summary>
    private bool PostponesAtStart(object question)
    {
        bool isEarly = _local is null || View is null;
        if (isEarly)
        {
            Context.System.Scheduler.ScheduleTellOnce(s_startDelay, Self, question, Sender);
        }

        return isEarly;
    }

    private void OnHeld(ContainerHeld held)
    {
        if (!PostponesAtStart(held))
        {
            EnforceSoon(Sender);
        }
    }

    private void OnJoining(ContainerJoining joining)
    {
        if (PostponesAtStart(joining))
        {
            return;
        }

        LocalContainer? container = joining.Endpoints.Select(_local!.With).FirstOrDefault(one => one is not null);
        if (container is not { NeedsRules: true })
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        if (!container.IsJoining)
        {
            EnforceSoon(Sender);
            return;
        }

        // Only the hold of a bridge that exists outlasts a flush.
        BridgeReady reply = new(Sender);
        EndpointId outward = joining.Endpoints.Where(container.Endpoints.Contains)
            .MinBy(id => container.Networks[container.Endpoints.Items.IndexOf(id)].Internal);
        _parts.Of<GatewayBridgeActor>().Tell(joining.UsesOwnGateway
            ? new ReserveOwnGateway(outward, reply)
            : new AwaitEngineGateway(reply));
    }

    /// <summary>The joins that are in the mailbox share one pass, as the hundreds of a boot must.</summary>
    private void EnforceSoon(IActorRef asker)
    {
        _joiners.Add(asker);
        Coalesce(new JoinsDue());
    }

    private void Enforce()
    {
        _starts++;
        OnDue(Faults.IsEmpty ? Pass.Change : Pass.Resync);
        if (Faults.Any(fault => fault.Object == KernelObject.Rules))
        {
            // A firewall reload between two transactions fails the pass, and must not fail the container's start.
            OnDue(Pass.Resync);
        }

        object reply = Faults.FirstOrDefault(fault => fault.Object == KernelObject.Rules) is { } failure
            ? new Refused($"{Rules} cannot be enforced: {failure.Message}", RefusalCode.StepFailed)
            : Acknowledged.Instance;
        _joiners.ForEach(joiner => joiner.Tell(reply));
        _joiners.Clear();
    }

    private void PublishExitResolvers()
    {
        ImmutableSortedDictionary<string, ValueArray<IPAddress>?> servers = ExitResolvers.None.ByContainer;
        foreach (EgressContainer container in _containers.Where(one => LookupRules.FindExits(one.List) is not null))
        {
            IEnumerable<IPAddress>? own = container.LookupRoutes?.Select(one => one.Rule.Subnet!.Value.BaseAddress);
            servers = servers.SetItem(container.Id, own is null ? null : [.. own.Distinct()]);
        }

        if (!servers.IsEmpty)
        {
            Context.System.EventStream.Publish(new ExitResolvers(servers));
        }
    }

    private void OnLookup(LookupEvent lookup)
    {
        if (!TryHandle(lookup))
        {
            _waiting.Add(lookup);
            _waiting.RemoveRange(0, Math.Max(0, _waiting.Count - WaitingLookupsMax));
        }
    }

    /// <returns>False if the lookup must wait for its container's rules.</returns>
    private bool TryHandle(LookupEvent lookup)
    {
        LocalContainer? container = _local?.With(lookup.Endpoint);
        if (container is { AwaitsRules: true } || !IsReady || IsQueued(Pass.Change))
        {
            return false;
        }

        int[] links = [.. (container?.Links?.Outbound ?? []).Select(link => link.Index)];
        switch (lookup)
        {
            case NameAsked asked:
                OnAsked(asked, container, links);
                break;
            case NameResolved resolved:
                OnResolved(resolved, container, links);
                break;
        }

        return true;
    }

    private void OnAsked(NameAsked asked, LocalContainer? container, int[] links)
    {
        bool isAlias = links.Any(link => _kernel.IsAlias(link, asked.Name));
        if (container is not null && asked.CountsRefusal && !isAlias)
        {
            _recorder.NoteRefusal(container, asked.Name);
        }

        asked.IsAlias.TrySetResult(isAlias);
    }

    private void OnResolved(NameResolved resolved, LocalContainer? container, int[] links)
    {
        if (container is not null)
        {
            _recorder.Note(container, resolved.Lookup);
        }

        if (resolved.Opens)
        {
            KernelResult result = new();
            foreach (int link in links)
            {
                result.Try(KernelObject.Entry, "domain names", () => _kernel.Learn(link, resolved.Lookup));
            }

            Record(result);
        }

        resolved.Handled.TrySetResult();
    }

    private void PublishCounts()
    {
        if (Applied is { } plan)
        {
            KernelResult reading = new();
            reading.Try(KernelObject.Entry, "counters", () =>
                Context.System.EventStream.Publish(new ConnectionsCounted(_recorder.Take(View!, plan.Site))));
            Record(reading);
        }
    }

    private void OnMembers(MembershipView members)
    {
        ImmutableSortedSet<NodeId> dead =
        [
            .. members.Members.Values.Where(member => member.Status is MemberStatus.Dead or MemberStatus.Left)
                .Select(member => member.Id),
        ];
        if (!dead.SetEquals(_dead))
        {
            _dead = dead;
            Coalesce(Pass.Change);
        }
    }

    private void OnGetStatus()
    {
        PublishCounts();
        IEnumerable<EgressContainer> containers = _containers.Select(
            one => one with { Learned = [.. one.Links.SelectMany(link => _kernel.LearnedBy(link.Index))] });
        LocalContainers local = _local ?? LocalContainers.None;
        EgressStatus status = new([.. containers], local, _site ?? EgressSite.Empty, _settings.IsDryRun);
        Sender.Tell(status with { Inbound = Applied?.Inbound ?? InboundPlan.None });
    }

    private void Announce(MeshView view, string attribute, string value)
    {
        if (view.Nodes.ContainsKey(view.Self) && view.AttributeOf(view.Self, attribute) != value)
        {
            _parts.Mesh.Tell(new DescribeAttribute(attribute, value));
        }
    }

    private sealed record BridgeReady(IActorRef Asker);

    private sealed record JoinsDue;
}
