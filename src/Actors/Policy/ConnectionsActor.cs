using System.Text;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Policy;

/// <summary>Keeps and stores this host's <see cref="ConnectionHistory"/> (docs/internals/design/egress.md).</summary>
public sealed class ConnectionsActor : MatchingActor, IWithTimers, IBlocks
{
    /// <summary>The host attribute that is set while a host has a history, or containers that can add to it.</summary>
    public const string HasHistory = "connections";

    /// <summary>The value of <see cref="HasHistory"/> on a host that refuses nothing.</summary>
    public const string DryRun = "dry-run";

    private static readonly TimeSpan s_dropNoticeTime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly IPolicyCounters _counters;
    private readonly IDurableStore _store;
    private readonly IActorRef _mesh;
    private readonly bool _isDryRun;
    private readonly IScheduler _time = Context.System.Scheduler;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly ConnectionHistory _history = new();
    private readonly WatchTimer _watchTimer = new(Context.System.Scheduler);
    private readonly OwnEndpoints _own = new();
    private readonly SortedDictionary<NetworkId, InboundRecorder> _inbound = [];
    private LocalContainers _containers = LocalContainers.None;
    private MeshView? _view;
    private string? _error;

    public ConnectionsActor(IPolicyCounters counters, IDurableStore store, IActorRef mesh, bool isDryRun)
    {
        _counters = counters;
        _store = store;
        _mesh = mesh;
        _isDryRun = isDryRun;
        Receive<MeshView>(OnView);
        Receive<LocalContainers>(OnContainers);
        Receive<ConnectionsCounted>(counted => Try(() => Add(counted.Records)));
        Receive<GetConnectionHistory>(OnGet);
        Receive<Pass>(_ => OnDue());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static FeatureActor Feature(IPolicyCounters counters, bool isDryRun) => FeatureActor.Of(
        "connections", (setup, parts) => new ConnectionsActor(counters, setup.Adapters.Store, parts.Mesh, isDryRun));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<ConnectionsCounted>(Self);
        Context.SubscribeToContainers();
        _history.Add(_store.Read(Buckets.Connections).Select(Decode).OfType<ConnectionRecord>());
        _history.MarkSaved();
        Timers.StartPeriodicTimer(nameof(Pass.Periodic), Pass.Periodic, s_interval);
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    private static bool HasPolicy((NetworkView Network, EndpointView Endpoint) own) =>
        own.Endpoint.Record.Allow is { } rules
            ? !rules.Contains(AllowRule.Everything)
            : NetworkPolicy.IsClosed(own.Network.Record.Options, own.Network.Record.Labels) || FollowsLists(own);

    private static bool FollowsLists((NetworkView Network, EndpointView Endpoint) own) =>
        own.Endpoint.IsHost && new NetworkPolicy(own.Network).FollowsEgressLists(own.Endpoint);

    private ConnectionRecord? Decode(KeyValuePair<byte[], byte[]> row)
    {
        try
        {
            return ConnectionRecord.Decode(row.Value);
        }
        catch (WireFormatException damage)
        {
            _log.Warning("a recorded connection is damaged, and is dropped: {0}", damage.Message);
            Try(() => _store.Write([new(Buckets.Connections, row.Key, null)]));
            return null;
        }
    }

    private void OnView(MeshView view)
    {
        if (view.Revision < _view?.Revision)
        {
            return;
        }

        _view = view;
        foreach (InboundRecorder recorder in _inbound.Values)
        {
            NetworkView? network = view.Networks.GetValueOrDefault(recorder.Network.Id);
            if (NetworkView.EndpointChanges(recorder.Network, network).Any(change => change.New is null))
            {
                Take(recorder, isFinal: true);
            }

            recorder.Network = network ?? recorder.Network;
        }

        if (_own.Follow(view).Count > 0)
        {
            FindCountedNetworks();
        }
    }

    private void OnContainers(LocalContainers containers)
    {
        _containers = containers;
        Count(_watchTimer.Follow(containers));
        AnnounceHistory();
    }

    private void FindCountedNetworks()
    {
        NetworkView[] counted =
        [
            .. _own.All.GroupBy(own => own.Network.Id)
                .Where(all => all.Any(own => HasPolicy(own) || WatchLabel.IsOn(own.Endpoint)))
                .Select(all => all.First().Network),
        ];
        Array.ForEach([.. _inbound.Keys.Except(counted.Select(one => one.Id))], gone => _inbound.Remove(gone));
        Array.ForEach(counted, network => _inbound.TryAdd(network.Id, new(_counters, _time, network)));
        AnnounceHistory();
    }

    private void AnnounceHistory()
    {
        bool hasAny = _inbound.Count > 0 || _history.All.Count > 0 || _containers.All.Any(one => one.NeedsRules);
        string mode = _isDryRun ? DryRun : "true";
        string value = hasAny ? mode : "";
        if (_view is { } view && view.Nodes.ContainsKey(view.Self) && view.AttributeOf(view.Self, HasHistory) != value)
        {
            // If the mesh refuses, the next pass tries again.
            _mesh.Tell(new DescribeAttribute(HasHistory, value), ActorRefs.NoSender);
        }
    }

    private void OnDue()
    {
        FindCountedNetworks();
        TakeAll();
        Count(_watchTimer.IsDue ? _watchTimer.Take() : []);
        _history.Expire(_time.Now);
        Try(Save);
        string[] unenforced = _isDryRun ? [.. Restricted()] : [];
        Problem?[] problems =
        [
            unenforced.Length > 0 ? PolicyProblems.DryRun.Raise("", Printable.List(unenforced)) : null,
            _error is null ? null : PolicyProblems.NotRecorded.Raise("", _error),
            RecentDrops() is [_, ..] drops ? EgressProblems.ExitDrops.Raise("", Printable.List(drops)) : null,
            .. RefusedByExposedHost(),
        ];
        IEnumerable<NetworkRecord> networks =
            _containers.All.SelectMany(one => one.Networks).DistinctBy(one => one.Name);
        _problems.Report(problems.OfType<Problem>().Concat(networks.SelectMany(LabelChecks.OfNetwork)));
        _error = null;
    }

    /// <summary>Only the container's own host has its whole list, so the label shows the missing entry.</summary>
    private IEnumerable<Problem> RefusedByExposedHost() => (
        from host in _own.All.Where(FollowsLists)
        from record in new RecordedConnections([.. _history.All], _time.Now).Refusals(ConnectionDirection.Inbound)
        where record.Network == host.Network.Record.Name && record.Owner.Name == host.Endpoint.Title
        where !record.Names.IsEmpty
        let address = EgressRule.Only(Ipv4.ToAddress(host.Endpoint.Address))
        let entry = new EgressRule(address, IsInternet: false, PortRange.ParseLabel(record.What))
        select EgressProblems.Refused.Raise(
            $"{record.Peer} {record.Network}", (record.Peer, $"{entry}", $"{EgressList.Label}=LIST, {entry}")))
        .DistinctBy(problem => problem.Key);

    private string[] RecentDrops() =>
    [
        .. _history.All.Where(one => one.Outcome == ConnectionOutcome.Dropped)
            .Where(one => _time.Now - one.Last < s_dropNoticeTime)
            .Select(one => one.What)
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    private IEnumerable<string> Restricted() => _own.All.Where(HasPolicy)
        .Select(own => own.Endpoint.Title)
        .Union(_containers.All.Where(one => one.MayHaveList).Select(one => one.Name));

    private void OnGet(GetConnectionHistory request)
    {
        if (request.ReadsKernel)
        {
            FindCountedNetworks();
            TakeAll();
            Count(_watchTimer.Take());
        }

        Sender.Tell(new RecordedConnections([.. _history.All], _time.Now));
    }

    private void TakeAll()
    {
        foreach (InboundRecorder recorder in _inbound.Values)
        {
            Take(recorder, isFinal: false);
        }
    }

    private void Take(InboundRecorder recorder, bool isFinal) =>
        Try(() => Add(recorder.Take(_view!.Self, _containers, isFinal)));

    private void Add(IReadOnlyCollection<ConnectionRecord> records)
    {
        if (records.Count > 0)
        {
            _history.Add(records);
            Save();
        }
    }

    /// <summary>The next pass stores it.</summary>
    private void Count(ConnectionRecord[] watchTime)
    {
        if (watchTime.Length > 0)
        {
            _history.Add(watchTime);
        }
    }

    private void Save()
    {
        StoreWrite[] writes =
        [
            .. from change in _history.Unsaved
               select new StoreWrite(Buckets.Connections, Encoding.UTF8.GetBytes(change.Key), change.Record?.Encode()),
        ];
        if (writes.Length > 0)
        {
            _store.Write(writes);
            _history.MarkSaved();
        }
    }

    private void Try(Action action)
    {
        try
        {
            action();
        }
        catch (Exception failure) when (failure is IOException or StoreException)
        {
            _error = failure.Message;
        }
    }
}

/// <summary>On the event stream: what a feature's rules have counted since it last told.</summary>
public sealed record ConnectionsCounted(ImmutableArray<ConnectionRecord> Records);

/// <summary>To the connections' actor. Reply: <see cref="RecordedConnections"/>.</summary>
/// <param name="ReadsKernel">The reply includes the inbound traffic of the last seconds.</param>
public sealed record GetConnectionHistory(bool ReadsKernel);

public sealed record RecordedConnections(ImmutableArray<ConnectionRecord> All, DateTimeOffset Now)
{
    /// <summary>What was refused or dropped within the last hour, the most packets first.</summary>
    public IEnumerable<ConnectionRecord> Refusals(ConnectionDirection direction) => All
        .Where(one => one.Direction == direction && one.Outcome != ConnectionOutcome.Allowed)
        .Where(one => Now - one.Last <= ConnectionHistory.RefusalLifetime)
        .OrderByDescending(one => one.Count);
}
