using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>
/// Reconciles the egress lists of this host's containers, and its work as an exit host. Docker creates a container's
/// link to the gateway bridge after the join, so new links are held until that one is found (ADR 113).
/// </summary>
public sealed class EgressActor : Reconciler<EgressPlan>
{
    /// <summary>The host attribute that is set while a container of the host has a list.</summary>
    public const string HasLists = "egress-lists";

    /// <summary>After this many searches for a starting container's link, they slow down.</summary>
    private const int QuickPollsMax = 500;

    private static readonly TimeSpan s_quickPoll = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_slowPoll = TimeSpan.FromMilliseconds(500);

    private readonly IEgressKernel _kernel;
    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly EgressSettings _settings;
    private readonly MeshNodeParts _parts;
    private readonly EgressEndpoints _endpoints = new();
    private readonly HashSet<string> _searches = [];
    private ImmutableSortedSet<NodeId> _dead = [];
    private ImmutableArray<EgressContainer> _containers = [];
    private ImmutableArray<int> _filtered = [];
    private List<Problem> _problems = [];
    private EgressSite? _site;
    private bool _hasReadKernel;
    private bool _inheritsHold;
    private bool _isListing;
    private int _polls;
    private long _starts;

    public EgressActor(
        IEgressKernel kernel,
        IEngine engine,
        IContainerProcesses processes,
        EgressSettings settings,
        MeshNodeParts parts)
        : base(new("egress-lists", TimeSpan.FromSeconds(5)) { FollowsFirewall = true }, parts.Mesh)
    {
        _kernel = kernel;
        _engine = engine;
        _processes = processes;
        _settings = settings;
        _parts = parts;
        Receive<ContainerJoining>(OnJoining);
        Receive<BridgeReady>(ready => Enforce(ready.Asker));
        Receive<EngineEvent>(OnEngineEvent);
        Receive<Poll>(_ => OnPoll());
        Receive<Listed>(OnListed);
        Receive<Found>(OnFound);
        Receive<GetEgressStatus>(_ => OnGetStatus());
        ReceiveNewest<MembershipView>(OnMembers);
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => Log.Debug("{0}: not announced yet: {1}", Title, refused.Reason));
    }

    protected override string Title => "egress lists";

    protected override bool IsReady => _hasReadKernel;

    private bool HoldsNewLinks => !_settings.IsDryRun
        && _endpoints.Sandboxes.Any(one => one.IsStarting && (one.HasList || (_inheritsHold && !one.AreLabelsKnown)));

    private bool IsNeeded => !_settings.ExitFor.Rules.IsEmpty
        || !_filtered.IsEmpty
        || _inheritsHold
        || _endpoints.All.Any(one => one.Label is not null || one.NetworkList is not null);

    public static FeatureActor Feature(
        IEgressKernel kernel, IEngine engine, IContainerProcesses processes, EgressSettings settings) =>
        FeatureActor.Of("egress-lists", (_, parts) => new EgressActor(kernel, engine, processes, settings, parts)) with
        {
            IsJoinHook = true,
        };

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);
        _parts.Membership.Tell(new GetMembershipView());
    }

    protected override bool IsAffected(MeshView former, MeshView view) => _endpoints.Follow(view)
        || !ReferenceEquals(former.Attributes, view.Attributes)
        || !HostPaths.AreSame(former, view);

    protected override KernelResult Apply(EgressPlan desired) => _kernel.Reconcile(desired);

    protected override KernelResult Remove() => _kernel.Remove();

    protected override IEnumerable<Problem> Problems() => _problems.DistinctBy(problem => problem.Key);

    protected override EgressPlan? Desire()
    {
        MeshView view = _endpoints.View!;
        _containers = [];
        _problems = [.. OutdatedHosts(view)];
        if (!IsNeeded)
        {
            return null;
        }

        ExitHosts exits = new(view, _dead);
        EgressSite site = _site ?? EgressSite.Empty;
        List<FilteredLink> filtered = [];
        List<ContainerLink> open = [];
        foreach (EgressSandbox sandbox in _endpoints.Sandboxes)
        {
            if (sandbox.HasList)
            {
                EgressContainer container = sandbox.Describe(exits, site);
                bool isRouted = sandbox.RoutedNetwork is not null;
                filtered.AddRange(container.Links.Select(link => new FilteredLink(link, container.Routes, isRouted)));
                _containers = _containers.Add(container);
                _problems.AddRange(ProblemsOf(container, exits));
            }
            else
            {
                // Rules that a previous daemon wrote may come from a label.
                open.AddRange(sandbox.Links.Where(link => sandbox.AreLabelsKnown || !_filtered.Contains(link.Index)));
            }
        }

        // A link that keeps its rules may be using an exit host.
        bool needsTransit = !_settings.ExitFor.Rules.IsEmpty || filtered.Count > 0 || !_filtered.IsEmpty;
        return new(
            [.. filtered.OrderBy(one => one.Routes is null).DistinctBy(one => one.Link)],
            [.. open.Except(filtered.Select(one => one.Link))],
            HoldsNewLinks,
            _settings,
            site,
            needsTransit ? exits.Transit : null)
        {
            Starts = _starts,
        };
    }

    protected override void OnDue(Pass pass)
    {
        if (View is not null)
        {
            _endpoints.Follow(View);
        }

        if (_endpoints.View is not { } view)
        {
            return;
        }

        ListLabels();
        KernelResult reading = new();
        reading.Try(KernelObject.Rules, Title, () => ReadKernel(pass));
        Reconcile(pass);
        Record(reading);
        _filtered = [.. _filtered.Union(Applied?.Filtered.Select(one => one.Link.Index) ?? [])];
        Announce(view, ExitHosts.Offer, _settings.ExitFor.Rules.IsEmpty ? "" : $"{_settings.ExitFor}");
        Announce(view, HasLists, _containers.IsEmpty ? "" : "true");
        SchedulePoll();
    }

    private static IEnumerable<Problem> OutdatedHosts(MeshView view) =>
        from host in view.Nodes.Values
        where host.Revision < ProtocolRevision.PairKeys
        from network in view.Networks.Values
        where !network.Closing && EgressContainer.ListOf(network.Record) is not null
        select EgressProblems.OldHost.Raise($"{host.Name} {network.Record.Name}", (host.Name, network.Record.Name));

    private static IEnumerable<Problem> ProblemsOf(EgressContainer container, ExitHosts exits)
    {
        string name = container.Name;
        if (container.List.Error is { } error)
        {
            yield return EgressProblems.Invalid.Raise(name, (name, error, EgressList.Expected));
        }

        if (container.Bypass is { } bypass)
        {
            yield return EgressProblems.NotEnforced.Raise(name, (name, bypass));
        }

        foreach (Problem problem in container.List.Rules.SelectMany(rule => exits.ProblemsOf(rule, name)))
        {
            yield return problem;
        }
    }

    private void ReadKernel(Pass pass)
    {
        if (!_hasReadKernel)
        {
            (_filtered, _inheritsHold) = _kernel.ReadState();
            _hasReadKernel = true;
            foreach (EgressEndpoint endpoint in _endpoints.All.Where(one => _inheritsHold && !one.Network.Internal))
            {
                endpoint.IsStarting = true;
            }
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
        _site = _site.WithAdvertised(_endpoints.View!.Nodes.GetValueOrDefault(_endpoints.View.Self)?.Vtep);
        FindLinks(isResync: pass != Pass.Change);
        _inheritsHold &= HoldsNewLinks;
    }

    /// <summary>A container without a list is read only if its link may be held, or may have a former list.</summary>
    private void FindLinks(bool isResync)
    {
        bool isHolding = HoldsNewLinks;
        IEnumerable<int> known = _endpoints.Sandboxes.SelectMany(one => one.Links).Select(link => link.Index);
        bool hasUnclaimed = isResync && _filtered.Except(known).Any();
        foreach (EgressSandbox sandbox in _endpoints.Sandboxes)
        {
            // Until its labels are known, a container that started under the previous daemon stays held.
            bool mayRelease = isHolding && sandbox.IsStarting && (sandbox.AreLabelsKnown || !_inheritsHold);
            foreach (EgressEndpoint endpoint in sandbox.Endpoints)
            {
                bool isDue = isResync || endpoint.IsStarting || endpoint.Links is null;
                if (isDue && (sandbox.HasList || mayRelease || (hasUnclaimed && sandbox.AreLabelsKnown)))
                {
                    FindLinks(endpoint);
                }
            }
        }
    }

    private void FindLinks(EgressEndpoint endpoint)
    {
        string id = endpoint.ContainerId;
        if (endpoint.SandboxPath is { } path && (endpoint.IsStarting || !endpoint.HasExited))
        {
            endpoint.Links = _kernel.FindLinks(path);
            endpoint.IsStarting &= endpoint.Links is { } links ? !links.HasGateway : !endpoint.HasExited;
        }
        else if (endpoint.HasExited)
        {
            endpoint.IsStarting = false;
        }
        else if (id.Length > 0 && _searches.Add(id))
        {
            Await(
                _processes.FindAsync(id, CancellationToken.None),
                process => new Found(id, process, "it has no process"),
                failure => new Found(id, 0, failure.Message));
        }
    }

    private void OnJoining(ContainerJoining joining)
    {
        _endpoints.Follow(joining.View);
        EgressEndpoint[] joined = [.. joining.Endpoints.Select(_endpoints.Find).OfType<EgressEndpoint>()];
        foreach (EgressEndpoint endpoint in joined)
        {
            endpoint.SandboxPath = joining.SandboxPath;
            endpoint.Links = null;
            endpoint.HasExited = false;
            endpoint.IsStarting = !endpoint.Network.Internal;
            if (joining.Labels is { } labels)
            {
                endpoint.ReadLabels(labels);
            }
        }

        _polls = 0;
        if (!_endpoints.Sandboxes.Any(one => one.HasList && one.Endpoints.Any(joined.Contains)))
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        FindStartingLinks();
        if (Array.Find(joined, one => one.IsStarting) is not { } starting)
        {
            Enforce(Sender);
            return;
        }

        // Only the hold of a bridge that exists outlasts a flush.
        BridgeReady reply = new(Sender);
        _parts.Of<GatewayBridgeActor>().Tell(joining.UsesOwnGateway
            ? new ReserveOwnGateway(starting.Id, reply)
            : new AwaitEngineGateway(reply));
    }

    private void Enforce(IActorRef asker)
    {
        _starts++;
        OnDue(Faults.IsEmpty ? Pass.Change : Pass.Resync);
        if (Faults.Any(fault => fault.Object == KernelObject.Rules))
        {
            // A firewall reload between two transactions fails the pass, and must not fail the container's start.
            OnDue(Pass.Resync);
        }

        asker.Tell(Faults.FirstOrDefault(fault => fault.Object == KernelObject.Rules) is { } failure
            ? new Refused($"the egress list cannot be enforced: {failure.Message}", RefusalCode.StepFailed)
            : Acknowledged.Instance);
    }

    /// <summary>Another driver's network makes Docker add or remove the gateway link without a join.</summary>
    private void OnEngineEvent(EngineEvent happened)
    {
        if (happened.Kind is EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected
            && happened.Driver != EngineNames.Driver
            && _endpoints.Sandboxes.Any(one => one.ContainerId == happened.ContainerId && one.HasList))
        {
            Coalesce(Pass.Resync);
        }
    }

    private void SchedulePoll()
    {
        if (_endpoints.Sandboxes.Any(one => one.IsStarting && one.HasList))
        {
            StartOnce(nameof(Poll), new Poll(), _polls < QuickPollsMax ? s_quickPoll : s_slowPoll);
        }
    }

    private void OnPoll()
    {
        _polls = Math.Min(_polls + 1, QuickPollsMax);
        int starting = _endpoints.All.Count(one => one.IsStarting);
        FindStartingLinks();
        if (_endpoints.All.Count(one => one.IsStarting) < starting)
        {
            OnDue(Pass.Change);
        }

        SchedulePoll();
    }

    private void FindStartingLinks()
    {
        KernelResult reading = new();
        reading.Try(KernelObject.Link, Title, () => FindLinks(isResync: false));
        Record(reading);
    }

    private void ListLabels()
    {
        if (!_isListing && _endpoints.All.Any(one => !one.AreLabelsKnown && one.ContainerId.Length > 0))
        {
            _isListing = true;
            Await(
                _engine.ListContainersAsync(CancellationToken.None),
                containers => new Listed(containers, null),
                failure => new Listed([], failure.Message));
        }
    }

    /// <summary>The next pass asks again for labels that are still unknown.</summary>
    private void OnListed(Listed listed)
    {
        _isListing = false;
        if (listed.Error is { } error)
        {
            Log.Debug("{0}: the containers' labels are not known yet: {1}", Title, error);
        }

        ILookup<string, EgressEndpoint> unknown =
            _endpoints.All.Where(one => !one.AreLabelsKnown).ToLookup(one => one.ContainerId);
        foreach (EngineContainer container in listed.Containers)
        {
            foreach (EgressEndpoint endpoint in unknown[container.Id])
            {
                endpoint.ReadLabels(container.Labels);
                Coalesce(Pass.Change);
            }
        }
    }

    private void OnFound(Found found)
    {
        _searches.Remove(found.ContainerId);
        if (found.Process == 0)
        {
            Log.Debug("{0}: container {1}: {2}", Title, EndpointRecord.ShortId(found.ContainerId), found.Error);
            return;
        }

        foreach (EgressEndpoint endpoint in _endpoints.All.Where(one => one.ContainerId == found.ContainerId))
        {
            endpoint.SandboxPath ??= $"/proc/{found.Process}/ns/net";
        }

        Coalesce(Pass.Change);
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
        ImmutableArray<EgressRefusal> refusals = [];
        if (!_containers.IsEmpty)
        {
            IEnumerable<ContainerLink> links = _containers.SelectMany(container => container.Links);
            KernelResult reading = new();
            reading.Try(KernelObject.Entry, "refusals", () => refusals = _kernel.ReadRefusals(links));
            Record(reading);
        }

        Sender.Tell(new EgressStatus(_containers, refusals, _site ?? EgressSite.Empty, _settings.IsDryRun));
    }

    private void Announce(MeshView view, string attribute, string value)
    {
        if (view.Nodes.ContainsKey(view.Self) && view.AttributeOf(view.Self, attribute) != value)
        {
            _parts.Mesh.Tell(new DescribeAttribute(attribute, value));
        }
    }

    private sealed record Poll;

    private sealed record BridgeReady(IActorRef Asker);

    private sealed record Listed(ImmutableArray<EngineContainer> Containers, string? Error);

    private sealed record Found(string ContainerId, int Process, string Error);
}
