using MeshNet.Protocol.Clients;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// One node's replicated state and all decisions about it: replication, ownership, networks, endpoints. A state machine: each input
/// comes with the time, and after it <see cref="Outbox"/> holds what to write and, once that is on disk, what to do. One
/// input is one commit, so that a crash leaves all or nothing of it.
/// </summary>
public sealed class MeshStateMachine
{
    /// <summary>Membership starts with every remembered host marked dead, so deaths are ignored until the first sync or this timeout.</summary>
    private static readonly TimeSpan s_contactTimeout = TimeSpan.FromSeconds(3);

    private readonly MeshContext _context;
    private readonly Replicator _replicator;
    private readonly AskService _asks;
    private readonly EpochService _epochs;
    private readonly KeyService _keys;
    private readonly IpamOnlyNetworks _ipamOnly;
    private readonly ClientService _clients;
    private readonly VirtualIpService _virtualIps;
    private readonly ChoiceService _choices;
    private readonly DrainService _drains;
    private readonly NetworkService _networks;
    private readonly ClosingService _closing;
    private readonly LeaveService _leaving;
    private readonly SharePrefetcher _shares;
    private readonly TombstoneCollector _tombstones;
    private readonly ViewBuilder _views;
    private readonly RequestRouter _requests;
    private readonly EchoGuard _echo;
    private readonly ChangeFollower _follower;
    private readonly PendingJoin _join;
    private readonly FormerSelfService _former;
    private readonly ReturningHosts _returning;
    private readonly HostLife _life = new();
    private readonly TimeSpan _startedAt;
    private readonly int _removalsAtStart;
    private ImmutableSortedSet<NodeId> _dead = [];

    /// <param name="epoch">The start epoch, raised and synced before this start (R7).</param>
    /// <param name="read">The store as the last commit left it.</param>
    /// <param name="secret">The secret that this node joined with.</param>
    public MeshStateMachine(NodeId self, uint epoch, MeshSettings settings, IRandomSource random, ReadBucket read, ClusterSecret secret, TimeSpan now)
    {
        DamagedRows rows = new(read, Outbox);
        NodeLog own = MeshLoader.LoadOwn(self, rows.Read);
        ReplicaSet replicas = new(own, Outbox, settings.Sabotage);
        Journal journal = new(own, epoch, Outbox);
        BlockLedger ledger = new(settings, journal, replicas);
        NetworkTable table = new(settings.Sabotage);
        OwnerMap owners = new();
        _context = new MeshContext
        {
            Settings = settings,
            Random = random,
            Outbox = Outbox,
            Journal = journal,
            Replicas = replicas,
            Table = table,
            Owners = owners,
            Ledger = ledger,
            Allocators = new AddressAllocators(ledger, settings, Outbox),
            Acknowledgements = new Acknowledgements(settings, replicas, Outbox),
            Requester = new BlockRequester(settings, epoch, now, ledger, owners, replicas, Outbox, table.NameOf),
            Now = now,
        };
        SkippedVersions skipped = new(own, epoch, rows.Read, Outbox);
        _replicator = new Replicator(settings, skipped, replicas, new PushTree(settings, random, Outbox), random, Outbox, _context.Lag, now);
        _echo = new EchoGuard(_context);
        _replicator.OwnLogAhead += _echo.OnOwnLogAhead;
        _replicator.DigestReceived += _context.Acknowledgements.Hear;
        _returning = new ReturningHosts(_context);
        _replicator.DigestReceived += _returning.Hear;
        MeshServices services = new(_context, epoch, rows.Read, secret);
        (_epochs, _keys, _ipamOnly, _leaving, _join) = (services.Epochs, services.Keys, services.IpamOnlyNetworks, services.Leaving, services.Join);
        _views = new ViewBuilder(
            _context, services, () => IsSynced || _context.Table.Nodes.Keys.All(node => node == Self), HasLockout);
        _requests = new RequestRouter(_context, services, () => Standing, _views, () => IsAwaitingEcho);
        _clients = services.Clients;
        _former = services.Former;
        _virtualIps = services.VirtualIps;
        _choices = services.Choices;
        _drains = services.Drains;
        _networks = services.Networks;
        _closing = new ClosingService(_context, services.Networks, services.Endpoints, services.Exposures, _epochs);
        _asks = new AskService(_context, services.Addresses);
        _shares = new SharePrefetcher(_context);
        _tombstones = new TombstoneCollector(_context);
        _follower = new ChangeFollower(_context);
        _startedAt = now;
        Load(rows, services);
        _removalsAtStart = _context.Epochs.Removals.Count;
    }

    public Outbox Outbox { get; } = new();

    public GossipPace Pace => _context.Pace;

    public NodeId Self => _context.Self;

    /// <summary>This node has completed a full sync with a peer.</summary>
    public bool IsSynced => _replicator.IsSynced;

    /// <inheritdoc cref="Replicator.SharedRoot"/>
    public ulong SharedRoot => _replicator.SharedRoot;

    /// <summary>Why this node no longer allocates or donates, if so (R9).</summary>
    public string? Quarantine => _echo.Quarantine;

    /// <summary>This node's phase, as its records and keys have it.</summary>
    public HostStanding Standing => Quarantine switch
    {
        { } reason when IsRemoved => new(HostPhase.Removed, MeshProblems.Removed.Raise("", reason))
        {
            IsRejoinDue = _former.IsJoining,
        },
        { } reason => new(HostPhase.Quarantined, MeshProblems.Quarantined.Raise("", reason))
        {
            // The copy's key may be old, so a peer must have accepted it.
            IsRejoinDue = _echo.MayRejoin && _keys.ShutOut is null
                && (_replicator.Peers.Count > 0 || _echo.Identity == IdentityState.OldCopy),
            IsInPlace = _echo.IsInPlace,
        },
        _ when Replicas.HasLeft(Self) => new(HostPhase.Left, MeshProblems.LeaveUnfinished.Raise("")),
        _ when _leaving.IsLeaving => new(HostPhase.Leaving, MeshProblems.LeaveUnfinished.Raise("")),
        _ when _keys.ShutOut is { } problem => new(HostPhase.ShutOut, problem),
        _ when _former.IsJoining => new(HostPhase.Joining, _former.Problem) { IsRejoinDue = true },
        _ when Replicas.Own.Entry(RecordKey.Node) is null => HostStanding.Joining,
        _ => _former.OfMember(hasMetPeers: _context.Now - _startedAt >= s_contactTimeout),
    };

    /// <summary>As <see cref="Standing"/> had it after the last input.</summary>
    public bool IsRejoinDue { get; private set; }

    /// <inheritdoc cref="Lag"/>
    public TimeSpan Behind => _context.Lag.Value;

    /// <summary>The node is joining, or the outbox holds more than replies and anti-entropy's routine question. In a large mesh, only its own changes count.</summary>
    public bool IsBusy => IsJoining || (_replicator.Peers.Count > SmallMesh.MembersMax
        ? Outbox.MustWrite
        : _context.Lag.IsBehind || Outbox.Writes.Count > 0 || !Outbox.Effects.TrueForAll(effect => effect is Effect.Reply or Effect.Send { Message: RootHash }));

    public ReplicaSet Replicas => _context.Replicas;

    /// <summary>True when an epoch has removed this node: <see cref="Quarantine"/> says so too.</summary>
    public bool IsRemoved => _epochs.Removed is not null;

    /// <summary>Who owns what, for <c>meshnet address-space</c>.</summary>
    public OwnerMap Owners => _context.Owners;

    public BlockLedger Ledger => _context.Ledger;

    /// <summary>The current view; the same instance until something in it changes.</summary>
    public MeshView View => _views.Current;

    /// <inheritdoc cref="ViewBuilder.OnlyAddsHosts"/>
    public bool OnlyAddsHosts => _views.OnlyAddsHosts;

    /// <summary>How full the networks are, as far as this replica knows.</summary>
    public ImmutableArray<AddressUse> AddressUse => AddressUseReporter.Report(_context);

    /// <summary>Sentences about records that cannot be read.</summary>
    public ImmutableArray<Problem> Unreadable => UnreadableRecords.Describe(_context);

    /// <summary>Why the store should not grow, or null. New containers and networks are then refused, which leaves its reserve to the mesh's own needs.</summary>
    public string? StoreShortage { get => _requests.StoreShortage; set => _requests.StoreShortage = value; }

    /// <summary>The current view was published.</summary>
    public void NotePublished(TimeSpan now)
    {
        Pace.NoteView(now);
        _views.NotePublished();
    }

    /// <summary>Creates the mesh's subnet and VNI spaces; called once, on the first node.</summary>
    public void Found(TimeSpan now)
    {
        _context.Now = now;
        _context.Ledger.Found(SpaceId.AutomaticPool, _context.Settings.AutomaticPool);
        _context.Ledger.Found(SpaceId.Vni, VniSpace.Root);
        _epochs.Found();
        if (_context.Settings.FoundsWithLockout)
        {
            _context.Admissions.Put(_context.Admissions.Own);
        }

        Finish();
    }

    /// <summary>Publishes this node's record.</summary>
    /// <param name="joins">This start was made for a join: see <see cref="PendingJoin"/>.</param>
    public void Describe(NodeRecord record, TimeSpan now, bool joins = false)
    {
        _context.Now = now;
        if (IsJoining || (joins && Replicas.Own.Entry(RecordKey.Node) is null))
        {
            _join.Hold(record);
        }
        else if (!_context.Replicas.HasLeft(Self))
        {
            _context.Journal.Put(RecordKey.Node, record.Encode());
        }

        Finish();
    }

    /// <summary>Publishes this node's record again if it has changed.</summary>
    public void Redescribe(NodeRecord record, TimeSpan now)
    {
        if (record != _context.Table.Nodes.GetValueOrDefault(Self))
        {
            Describe(record, now);
        }
    }

    /// <summary>Sets the reachable peers, for requests, pushes and anti-entropy. It never deletes records (I2).</summary>
    /// <param name="displaced">Nodes whose underlay address now belongs to another: nothing may point there for them (R22).</param>
    /// <param name="dead">Nodes that are dead or in quarantine: shared names prefer the others' containers.</param>
    public void SetPeers(ImmutableArray<NodeId> peers, TimeSpan now, ImmutableSortedSet<NodeId>? displaced = null, ImmutableSortedSet<NodeId>? dead = null)
    {
        _context.Now = now;
        _dead = dead ?? [];
        Pace.NotePeers(now, peers);
        _context.Table.Displaced = displaced ?? [];
        NodeId[] fresh = [.. peers.Except(_replicator.Peers)];
        _replicator.Peers = peers;
        _replicator.Quarantined = _dead.Intersect(peers);
        _context.Acknowledgements.Peers = peers;
        _context.Requester.Peers = [.. peers.Where(peer => !_context.Epochs.IsRemoved(peer))];
        _replicator.Meet(fresh, Pace.IsChurning(now));
        if (now - _startedAt >= s_contactTimeout)
        {
            _returning.Meet(fresh);
        }

        Finish();
    }

    /// <inheritdoc cref="Replicator.Watched"/>
    public void SetWatched(ImmutableSortedSet<NodeId> watched) => _replicator.Watched = watched;

    /// <summary>Takes the result of membership's clone check (R9). The next input acts on it.</summary>
    public void SetIdentity(MembershipView members, TimeSpan now)
    {
        _context.Now = now;
        _echo.Follow(members);
        _context.FormerIds.Follow(members);
    }

    /// <summary>Whether a node has left, or never finished its join. False until this node has synced.</summary>
    public bool IsNoMember(NodeId node) =>
        !IsJoining && View.IsSynced && _context.Epochs.Current is not null
        && Replicas.Log(node)?.Entry(RecordKey.Node)?.Value is null && !_context.Epochs.IsVoter(node);

    /// <param name="waited">How long ago the packet arrived.</param>
    public void Receive(NodeId from, IWireMessage message, TimeSpan now, TimeSpan waited = default)
    {
        _context.Lag.Observe(now, waited, _replicator.Peers.Count + _dead.Count + 1);
        if (waited >= Lag.Stale && Replicator.IsRepeated(message))
        {
            return;
        }

        _context.Now = now;
        _replicator.NoticeOwn(from, message);
        if (_echo.Identity != IdentityState.Announced)
        {
            // Any answer could show records that the original does not have.
            return;
        }

        switch (message)
        {
            case BlockAsk ask when Quarantine is null && !_leaving.IsLeaving && !_context.Epochs.IsRemoved(from) && !_context.Replicas.HasLeft(from):
                if (!IsAwaitingEcho)
                {
                    _asks.Receive(from, ask);
                }

                break;
            case LogPull { Whole: true } pull when pull.Owner == Self && _echo.IsCopy:
                // The peers' copy of this log is the better one, and this host is about to take over from it.
                break;
            case BlockAnswer answer:
                Apply(_replicator.Apply(from, answer.Delta));
                _context.Requester.Receive(from, answer, now);
                break;
            default:
                if (!_epochs.Receive(from, message) && !_keys.Receive(from, message))
                {
                    Apply(_replicator.Receive(from, message));
                }

                break;
        }

        Finish();
        foreach (BlockAsk deferred in _asks.TakeDeferred(from))
        {
            Receive(from, deferred, now);
        }
    }

    /// <summary>Handles a key announcement, which is accepted even under a retired key.</summary>
    /// <param name="isRetired">It was encrypted with a retired key.</param>
    public void Receive(KeyNews news, bool isRetired, TimeSpan now)
    {
        _context.Now = now;
        _keys.Receive(news, isRetired);
        Finish();
    }

    /// <summary>Another member encrypts with this key, which is newer than this node's current one.</summary>
    public void OnNewerKeySeen(KeyId key, TimeSpan now)
    {
        _context.Now = now;
        _keys.Hear(key);
        Finish();
    }

    /// <summary>A peer cannot decrypt this node's messages.</summary>
    public void Refused(TimeSpan now, NodeId? from = null)
    {
        _context.Now = now;
        _keys.Refused(from);
        Finish();
    }

    /// <summary>Another member's SWIM layer reports that this node was removed (R12).</summary>
    public void OnRemovalNotice(NodeId by, TimeSpan now)
    {
        _context.Now = now;
        _epochs.OnRemovalNotice(by);
        Finish();
    }

    /// <summary>Takes a request; its answer is a <see cref="Effect.Reply"/> under the same number, now or later.</summary>
    public void Request(long request, IMeshRequest asked, TimeSpan now)
    {
        _context.Now = now;
        _requests.Take(request, asked);
        Finish();
    }

    public void Tick(TimeSpan now)
    {
        _context.Now = now;
        _context.Lag.Advance(now);
        _replicator.Tick(now);
        _context.Requester.Tick(now);
        _context.Acknowledgements.Tick(now, _context.Lag.Grace);
        _context.Allocators.Tick(now);
        _tombstones.Tick();
        _epochs.Tick();
        _keys.Tick();
        if (Pace.IsChurning(now))
        {
            _shares.Postpone(_replicator.Peers.Count);
        }
        else if (MayAllocate && !_context.Lag.IsBehind)
        {
            _shares.Tick(IsSynced);
        }

        Finish();
    }

    private bool IsJoining => _join.IsPending;

    private bool MayAllocate => Quarantine is null && !_leaving.IsLeaving && !IsJoining;

    private bool IsAwaitingEcho => _echo.IsAwaitingEcho(IsSynced);

    /// <summary>Whether the kernel may hold entries of a host that is out, and no peer is there to sync with.</summary>
    private bool HasLockout()
    {
        bool isAlone = _context.Now - _startedAt >= s_contactTimeout
            && _context.Requester.Peers.All(_context.Admissions.IsOut);
        bool hasRemoved = _context.Epochs.Removals.Count > _removalsAtStart;
        return isAlone && (hasRemoved || _context.Admissions.AwaitingRemoval.Any());
    }

    /// <summary>Applies changed records of any log to every part of the state machine.</summary>
    private void Apply(IReadOnlyList<RecordChange> changes)
    {
        foreach (RecordChange change in changes)
        {
            _epochs.Apply(change);
            _keys.Apply(change);
            _context.Edges.Apply(change);
            if (!_epochs.Hides(change))
            {
                _context.Table.Apply(change);
                _context.Owners.Apply(change);
                _context.Releases.Apply(change, _context.Now, _context.Settings.HoldTime);
            }
        }

        foreach (RecordChange change in changes.Where(change => change.Owner != Self && (change.New is not null || IsDeparture(change))))
        {
            if (change.New is null)
            {
                _leaving.TakeBack(change.Owner);
            }
            else if (change.Key.Kind == RecordKind.Grant && change.Key.NodeId == Self)
            {
                _epochs.TakeGrants(change.Owner);
            }
            else if (change.Key.Kind == RecordKind.GrantTaken && change.Key.NodeId == Self)
            {
                _epochs.SettleGrants(change.Owner);
            }
            else if (change.Key.Kind is RecordKind.Leaving or RecordKind.Network or RecordKind.Epoch or RecordKind.OrphansAdopted)
            {
                _leaving.Inherit(change.Owner);
            }
        }
    }

    private bool IsDeparture(RecordChange change) => change.Key == RecordKey.Node && !Replicas.Log(change.Owner)!.Unreadable.ContainsKey(change.Key);

    /// <summary>Ends an input: makes its writes visible, takes the steps that follow, and pushes all of it as one delta.</summary>
    private void Finish()
    {
        if (IsSynced || _context.Now - _startedAt >= s_contactTimeout)
        {
            _context.Table.Dead = _returning.Advance(_dead);
        }

        Apply(_context.Journal.TakeChanges());
        Advance();
        _requests.RetryDeferred();
        while (_context.Journal.TakeChanges() is { Count: > 0 } more)
        {
            Apply(more);
            Advance();
            _requests.RetryDeferred();
        }

        if (_context.Journal.TakeDelta() is { } delta)
        {
            _replicator.PushOwn(delta);
            _follower.Follow();
        }

        HostStanding standing = Standing;
        _life.MoveTo(standing.Phase);
        IsRejoinDue = standing.IsRejoinDue;
        _context.Acknowledgements.AskNew(_context.Now);
    }

    private void Advance()
    {
        _former.KeepRemovedHostOut();
        _join.Advance(IsSynced);
        _epochs.Advance();
        if (_epochs.Removed is { } removed)
        {
            _echo.Retire(removed);
        }

        _keys.Advance();
        if (!_context.Replicas.HasLeft(Self))
        {
            _ipamOnly.Advance();
            _clients.Advance();
            _networks.Advance(mayPublish: Quarantine is null && !_leaving.IsLeaving && !IsAwaitingEcho);
            _closing.Advance();
            _leaving.Advance();
        }

        if (MayAllocate && !IsAwaitingEcho && _context.Table.Nodes.ContainsKey(Self))
        {
            _context.Edges.Repeat();
            _choices.Advance();
            _drains.Advance();
            _former.Advance();
        }

        _virtualIps.Advance(MayAllocate && !IsAwaitingEcho);
        _context.Acknowledgements.Advance(_context.Now);
    }

    private void Load(DamagedRows rows, MeshServices services)
    {
        ReadBucket read = rows.Read;
        foreach (NodeLog log in MeshLoader.LoadReplicas(Self, read))
        {
            _context.Replicas.Load(log);
        }

        _context.Ledger.Load();
        _epochs.Load(read);
        _echo.Load(read);
        foreach (NodeLog log in _context.Replicas.Logs)
        {
            Apply([.. log.Entries.Where(log.IsLive).Select(entry => new RecordChange(log.Owner, entry.Key, null, entry.Value))]);
        }

        MeshLoader.LoadLocal(_context, read, services.Networks, services.Pools, services.Mirrors, services.Endpoints);
        if (rows.AreIn(Buckets.Address))
        {
            MeshLoader.RebindAddresses(_context);
        }

        if (UnreadableRecords.ReasonToRetire(Replicas.Own, rows) is { } reason)
        {
            _echo.Retire(reason);
        }

        services.Addresses.Load();
        Finish();
    }
}
