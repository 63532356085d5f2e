using MeshNet.Actors.Health;
using MeshNet.Actors.Membership;
using MeshNet.Actors.Transport;
using MeshNet.Protocol;
using MeshNet.Protocol.Events;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Gossip;

/// <summary>
/// Runs <see cref="MeshStateMachine"/>: feeds it inputs, commits its writes, and only then executes its effects. Queued inputs share a commit. If a required write fails,
/// all pending requests are refused, and the state machine is rebuilt from disk once the store is writable. Rebuilding triggers a resync with the peers, so doing it
/// immediately would loop.
/// </summary>
public sealed class GossipActor : TransportReceiver, IWithTimers, IHoldsState
{
    /// <summary>Bounds the memory used by lazy writes while the store is unwritable. Replicated rows can be fetched again.</summary>
    private const int LazyRowsMax = 200_000;

    /// <summary>Limit on inputs per group commit, which bounds the latency of the first.</summary>
    private const int InputsPerCommitMax = 256;

    /// <summary>The interval between checks for dead members that never finished joining.</summary>
    private static readonly TimeSpan DismissInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan SpaceCheckInterval = TimeSpan.FromSeconds(2);

    private readonly GossipSetup _setup;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<long, IActorRef> _askers = [];
    private MeshStateMachine _machine = null!;
    private MeshView? _published;
    private MembershipView? _members;
    private ulong? _sharedRoot;
    private TimeSpan _nextDismissal;
    private TimeSpan _nextLazyCommit;
    private TimeSpan _nextSpaceCheck;
    private long _lastRequest;
    private int _uncommitted;
    private bool _isLazyCommitDue;
    private bool _ticksFast;
    private bool _isQuarantineTold;
    private bool _wasRejoinDue;

    public GossipActor(GossipSetup setup)
    {
        _setup = setup;
        Work();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private GossipPace Pace => _machine.Pace;

    protected override void PreStart()
    {
        _setup.Transport.Tell(new Register(WireType.Push, WireType.BlockAnswer, Self));
        _setup.Transport.Tell(new Register(WireType.EpochPrepare, WireType.EpochNews, Self));
        _setup.Transport.Tell(new Register(WireType.KeyNews, WireType.RetiredKey, Self));
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<MembershipEvent.RemovedByOthers>(Self);
        Context.System.EventStream.Subscribe<RememberPeers>(Self);
        Begin();
    }

    protected override void PreRestart(Exception reason, object? message)
    {
        RefuseAll(reason.Message);
        base.PreRestart(reason, message);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void Work()
    {
        Receive<Received>(
            received => Process(() => _machine.Receive((KeyNews)received.Message, received.IsRetired, Now)), received => received.Message is KeyNews);
        Receive<Received>(OnReceived);
        Receive<NewerKeyHeard>(heard => Process(() => _machine.OnNewerKeySeen(heard.Key, Now)));
        Receive<RejectReceived>(OnReject);
        Receive<IMeshRequest>(OnRequest);
        Receive<MembershipView>(OnMembership);
        Receive<MembershipEvent.RemovedByOthers>(removed => Process(() => _machine.OnRemovalNotice(removed.ToldBy, Now)));
        Receive<RememberPeers>(peers => Process(() => Remember(peers)));
        Receive<DescribeHost>(OnDescribed);
        Receive<Commit>(_ => Flush());
        Receive<Tick>(_ => OnTick());
        Receive<GetGossipStatus>(_ => Sender.Tell(Status()));
    }

    /// <summary>Memory is ahead of the disk: refuses requests until the store is writable and the state machine is rebuilt.</summary>
    private void AwaitWritableStore()
    {
        Receive<GetMeshView>(_ => Sender.Tell(_published!), _ => _published is not null);
        Receive<IMeshRequest>(_ => Sender.Tell(new Refused(_setup.Health.Error!, RefusalCode.StoreUnwritable)));
        Receive<DescribeHost>(host => _setup.Described = host);
        Receive<GetGossipStatus>(_ => Sender.Tell(Status()));
        Receive<Tick>(_ =>
        {
            if (_setup.Health.TryAgain(_setup.Store, Now))
            {
                _log.Info("the state database is writable again");
                Become(Work);
                Begin();
            }
        });
        ReceiveAny(_ => { });
    }

    private void Begin()
    {
        _machine = new MeshStateMachine(_setup.Self, _setup.Epoch, _setup.Settings, _setup.Random, _setup.Store.Read, _setup.Secret, Now);
        if (_setup.Founds && _machine.Replicas.Own.Watermark == LogVersion.Zero)
        {
            _machine.Found(Now);
        }

        _machine.Describe(_setup.Described.Record, Now, _setup.Joins);
        ReportExits();
        CheckSpace();
        _nextDismissal = Now + DismissInterval;
        Pace.NoteWork(Now);
        // Request the members, so that a restarted actor has peers before the next change.
        _setup.Membership.Tell(new GetMembershipView());
        _setup.Membership.Tell(new RecallPeers());
        SpeedUp();
        Flush();
    }

    /// <summary>Part of the first commit, so that after a power cut no view and no peer is ever told that the host's former containers run.</summary>
    private void ReportExits()
    {
        if (_setup.ProcessTable is not { } processes)
        {
            return;
        }

        EndpointUser[] users =
            [.. _machine.View.Networks.Values.SelectMany(network => network.Endpoints.Values).Where(endpoint => endpoint.Owner == _setup.Self).SelectMany(EndpointUser.Of)];
        IReadOnlySet<string> running = processes.FindRunning([.. users.Select(user => user.ContainerId)]);
        _machine.Request(++_lastRequest, new ReportExits([.. users.Where(user => !running.Contains(user.ContainerId))]), Now);
    }

    private void CheckSpace()
    {
        string? shortage = _setup.Store.CheckSpace();
        if (shortage is not null && _machine.StoreShortage is null)
        {
            _log.Warning("new containers and networks are refused: {0}", shortage);
        }
        else if (shortage is null && _machine.StoreShortage is not null)
        {
            _log.Info("the state database's disk has free space again");
        }

        (_machine.StoreShortage, _nextSpaceCheck) = (shortage, Now + SpaceCheckInterval);
    }

    private void RefuseAll(string reason)
    {
        foreach (IActorRef asker in _askers.Values)
        {
            asker.Tell(new Refused(reason, RefusalCode.StoreUnwritable));
        }

        _askers.Clear();
    }

    private void OnReceived(Received received)
    {
        if (received.Message is LogPull pull && pull.Owner == received.From)
        {
            // A start at a new address checks whether it is an old copy (R9). Membership does not know that address
            // yet.
            Digest held = _machine.Replicas.DigestOf(pull.Owner) with { Reply = true };
            _setup.Transport.Tell(new SendToAddress(received.Source, held) { Peer = received.From });
            return;
        }

        TimeSpan waited = _setup.Settings.Sabotage == Sabotage.IgnoreOverload ? TimeSpan.Zero : received.Waited(Now);
        Process(() => _machine.Receive(received.From, received.Message, Now, waited));
    }

    private void OnTick()
    {
        if (Now >= _nextSpaceCheck)
        {
            CheckSpace();
        }

        // Only a tick commits other hosts' records, so that no view and no relayed push waits for the disk.
        _isLazyCommitDue |= Now >= _nextLazyCommit && _machine.Outbox.Writes.Count > 0;
        Process(() => _machine.Tick(Now));
        if (!Pace.IsBusy(Now))
        {
            _ticksFast = false;
            Timers.StartSingleTimer(nameof(Tick), new Tick(), GossipPace.IdleTickInterval(_setup.Settings));
        }

        DismissAbsentMembers();
        if (_setup.Health.TryAgain(_setup.Store, Now))
        {
            _log.Info("the state database is writable again");
        }
    }

    /// <summary>
    /// A host that was killed or partitioned while it joined or left could not announce that it is gone. During churn
    /// it is more likely to be slow.
    /// </summary>
    private void DismissAbsentMembers()
    {
        if (Now < _nextDismissal || Pace.IsChurning(Now))
        {
            return;
        }

        _nextDismissal = Now + DismissInterval;
        foreach (Member member in (_members?.Members.Values ?? []).Where(member => member.Status == MemberStatus.Dead && _machine.IsNoMember(member.Id)))
        {
            _setup.Membership.Tell(new DismissMember(member.Id));
        }
    }

    private void OnRequest(IMeshRequest request)
    {
        if (request is not GetMeshView)
        {
            CheckSpace();
        }

        long number = ++_lastRequest;
        _askers.Add(number, Sender);
        Process(() => _machine.Request(number, request, Now));
    }

    private void OnDescribed(DescribeHost host)
    {
        _setup.Described = host;
        Process(() => _machine.Redescribe(host.Record, Now));
    }

    private void OnReject(RejectReceived reject)
    {
        NodeId? from = _members?.Members.Values.Where(member => member.Address.Equals(reject.Source)).ToArray() is [var only] ? only.Id : null;
        Process(() => _machine.Refused(Now, from));
    }

    private void OnMembership(MembershipView view)
    {
        ImmutableArray<NodeId> peers =
        [
            .. view.Members.Values
                .Where(member => member.Id != view.Self && member.Status is MemberStatus.Alive or MemberStatus.Suspect)
                .Select(member => member.Id),
        ];
        _members = view;
        _isQuarantineTold &= view.Identity != IdentityState.Announced || view.Members[view.Self].IsQuarantined;
        _machine.SetIdentity(view, Now);
        Func<NodeId, Member?> find = view.Members.GetValueOrDefault;
        _machine.SetWatched([.. view.Members.Values.Where(one => one.IsWatched(find)).Select(one => one.Id)]);
        ImmutableSortedSet<NodeId> dead =
        [
            .. view.Members.Values
                .Where(member => member.Status == MemberStatus.Dead || (member.IsQuarantined && member.Id != view.Self))
                .Select(member => member.Id),
        ];
        Process(() => _machine.SetPeers(peers, Now, view.Displaced, dead));
    }

    private void Remember(RememberPeers peers)
    {
        foreach (StoreWrite row in peers.Rows)
        {
            _machine.Outbox.WriteLater(row.Bucket, row.Key, row.Value);
        }

        _isLazyCommitDue |= peers.Rows.Count > 0 && !Pace.IsChurning(Now);
    }

    /// <summary>Group commit: queues a Commit message so that inputs already in the mailbox share one fsync.</summary>
    private void Process(Action input)
    {
        input();
        SpeedUp();
        if (!_machine.Outbox.MustWrite && !_isLazyCommitDue)
        {
            Flush();
        }
        else if (++_uncommitted == 1)
        {
            Self.Tell(new Commit());
        }
        else if (_uncommitted >= InputsPerCommitMax)
        {
            Flush();
        }
    }

    /// <summary>Starts the fast ticks when there is work.</summary>
    private void SpeedUp()
    {
        if (_machine.IsBusy || _askers.Count > _machine.Outbox.Effects.Count(effect => effect is Effect.Reply))
        {
            Pace.NoteWork(Now);
        }

        if (!_ticksFast && Pace.IsBusy(Now))
        {
            _ticksFast = true;
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), GossipPace.TickInterval);
        }
    }

    private void Flush()
    {
        _uncommitted = 0;
        bool holdsView = MayHoldView();
        if (!TryCommit())
        {
            return;
        }

        foreach (Effect effect in _machine.Outbox.Effects)
        {
            Execute(effect);
        }

        _machine.Outbox.Effects.Clear();
        if (_machine.SharedRoot is var root && root != _sharedRoot)
        {
            _sharedRoot = root;
            _setup.Transport.Tell(new ShareRoot(root));
        }

        if (!_isQuarantineTold && _machine is { Quarantine: not null, IsRemoved: false })
        {
            _isQuarantineTold = true;
            _setup.Membership.Tell(new AnnounceQuarantine());
        }

        if (_machine.IsRejoinDue && !_wasRejoinDue)
        {
            Context.System.EventStream.Publish(new RejoinDue());
        }

        _wasRejoinDue = _machine.IsRejoinDue;
        if (!holdsView && _machine.View is var view && !ReferenceEquals(view, _published))
        {
            _machine.NotePublished(Now);
            LogNetworks(_published, view);
            _published = view;
            Context.System.EventStream.Publish(view);
        }
    }

    /// <summary>This host's own changes are published at once, and so are the networks that go with a reply. Any other view can wait for a later tick.</summary>
    private bool MayHoldView() => !_machine.Outbox.MustWrite
        && ((Pace.HoldsView(Now, _machine.Behind, _machine.IsSynced) && !_machine.Outbox.Effects.Exists(effect => effect is Effect.Reply))
            || (Pace.HoldsViewOfHosts(Now) && _machine.OnlyAddsHosts));

    /// <summary>Every host logs the same network id, so that the logs can be correlated.</summary>
    private void LogNetworks(MeshView? before, MeshView after)
    {
        foreach (MeshEvent happened in before is null ? [] : ViewEvents.Networks(before, after))
        {
            _log.Info("network {0}: {1}", happened.Correlation, new About(Network: happened.Subject).Says(happened.Text));
        }
    }

    /// <summary>False if a required write failed: no effect of this batch may be executed.</summary>
    private bool TryCommit()
    {
        Outbox outbox = _machine.Outbox;
        if (outbox.Writes.Count == 0 || (!outbox.MustWrite && !_isLazyCommitDue))
        {
            return true;
        }

        _nextLazyCommit = Now + Pace.LazyInterval(Now);
        _isLazyCommitDue = false;
        try
        {
            Persist(outbox);
            outbox.Committed();
            _setup.Health.Accepted();
            return true;
        }
        catch (StoreException error)
        {
            if (_setup.Health.Error is null)
            {
                _log.Warning("the state database cannot be written: {0}", error.Message);
            }

            _setup.Health.Refused(error, Now);
        }

        if (!outbox.MustWrite && outbox.Writes.Count < LazyRowsMax)
        {
            // These rows need no durability: keep them in memory for a retry, and carry on.
            return true;
        }

        RefuseAll(_setup.Health.Error!);
        Become(AwaitWritableStore);
        return false;
    }

    private void Persist(Outbox outbox)
    {
        if (outbox.MustWrite && !outbox.MustCommit)
        {
            _setup.Store.Write(outbox.Writes);
        }
        else
        {
            _setup.Store.Commit(outbox.Writes);
        }
    }

    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                _setup.Transport.Tell(new SendTo(send.To, send.Message) { Under = send.Under });
                break;
            case Effect.UseKeys use:
                _setup.Transport.Tell(new UseKeys(use.Keys, use.News) { LockedOut = use.LockedOut });
                break;
            case Effect.UseTokens tokens:
                Context.System.EventStream.Publish(tokens);
                break;
            case Effect.Publish publish:
                Context.System.EventStream.Publish(publish.Event);
                break;
            case Effect.Reply reply:
                if (_askers.Remove(reply.Request, out IActorRef? asker))
                {
                    asker.Tell(reply.Answer);
                }

                break;
            case Effect.Forget forget:
                _setup.Membership.Tell(new ForgetMember(forget.Node));
                break;
            case Effect.Spread spread:
                _setup.Spread(spread.After);
                break;
            case Effect.Announce announce:
                _log.Warning("{0}", announce.Notice);
                ProblemBoard.Of(Context.System).Announce(announce.Notice);
                break;
            case Effect.Tell { Warning: true } tell:
                _log.Warning("{0}", tell.Text);
                break;
            case Effect.Tell tell:
                _log.Info("{0}", tell.Text);
                break;
        }
    }

    private GossipStatus Status() => new(
        _machine.IsSynced,
        _machine.Standing,
        _machine.Replicas.RootHash,
        _machine.Replicas.Logs.Count(),
        _machine.Replicas.Logs.Sum(log => log.Count),
        _setup.Health.Error ?? _machine.StoreShortage)
    {
        Addresses = _machine.AddressUse,
        Unreadable = _machine.Unreadable,
    };

    private sealed record Commit;

    private sealed record Tick;
}

/// <summary>On the event stream: this host can take a new id, or has yet to join under it.</summary>
public sealed record RejoinDue;
