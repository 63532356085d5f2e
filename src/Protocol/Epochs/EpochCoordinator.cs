namespace MeshNet.Protocol.Epochs;

/// <summary>Proposes the removals requested on this host and, as the lowest reachable voter, adds and releases voters.</summary>
public sealed class EpochCoordinator
{
    /// <summary>After this many checks find an accepted but undecided epoch, a voter completes it: its proposer may have crashed.</summary>
    private const int OpenChecksMax = 3;

    /// <summary>An epoch costs every voter two synced writes, so during churn the joiners of this long share one.</summary>
    private static readonly TimeSpan AdmissionDelayMax = TimeSpan.FromSeconds(30);

    private readonly MeshContext _context;
    private readonly EpochAcceptor _acceptor;
    private readonly EpochProposer _proposer;
    private readonly List<PendingRemoval> _wanted = [];
    private TimeSpan _nextCheck;
    private TimeSpan _lastAdmission;
    private int _openChecks;

    public EpochCoordinator(MeshContext context, uint start, EpochAcceptor acceptor)
    {
        _context = context;
        _acceptor = acceptor;
        _proposer = new EpochProposer(context.Self, start, context.Random, context.Outbox, acceptor);
        _proposer.Decided += OnDecided;
    }

    /// <summary>Raised when an epoch is known to be decided.</summary>
    public event Action<EpochRecord>? Learnt;

    private EpochHistory History => _context.Epochs;

    /// <summary>Sorted by id. Every host reads them each second, and builds a <see cref="Quorum"/> only to propose.</summary>
    private ImmutableArray<NodeId> Voters => _context.Settings.Sabotage == Sabotage.JoinersVote ? [.. _context.Table.Nodes.Keys] : History.Current!.Voters;

    private EpochQuorum Quorum => new([.. Voters]);

    private IEnumerable<NodeId> Reachable => _context.Requester.Peers.Append(_context.Self);

    /// <summary>The first epoch: the founder alone.</summary>
    public void Found() => OnDecided(new EpochRecord(1, [_context.Self], []));

    /// <summary>Whether this node may finish leaving: no epoch unknown to it can name it as a voter or successor.</summary>
    public bool IsReleased => !History.IsVoter(_context.Self);

    public bool CanDecide(IReadOnlyCollection<NodeId> assertedOff) =>
        History.Current is not null
        && (QuorumFor(assertedOff).IsReached(Reachable) || _context.Settings.Sabotage == Sabotage.MajorityOfOthers);

    /// <summary>Unreachable voters, for the error that refuses a removal.</summary>
    public IEnumerable<NodeId> MissingVoters => Voters.Except(Reachable);

    public int NeededVoters => Quorum.Needed;

    public int VoterCount => Voters.Length;

    public void Want(PendingRemoval removal)
    {
        _wanted.Add(removal);
        Propose();
    }

    /// <summary>Drops a removal that need not be proposed any more: it is decided, or given up.</summary>
    public void Forget(PendingRemoval removal) => _wanted.Remove(removal);

    public bool Receive(NodeId from, IWireMessage message)
    {
        switch (message)
        {
            case EpochPrepare prepare:
                Answer(from, prepare.Base, _acceptor.Receive, prepare);
                return true;
            case EpochAccept accept:
                Answer(from, accept.Base, _acceptor.Receive, accept);
                return true;
            case EpochPromise promise:
                _proposer.Receive(from, promise, _context.Now);
                return true;
            case EpochAccepted accepted:
                _proposer.Receive(from, accepted);
                return true;
            case EpochRejected rejected:
                _proposer.Receive(from, rejected, _context.Now);
                return true;
            case EpochNews news:
                Learnt?.Invoke(news.Decided);
                return true;
            default:
                return false;
        }
    }

    public void Passed(ulong number) => _proposer.Passed(number);

    public void Tick()
    {
        _proposer.Tick(_context.Now, _context.Lag.Grace);
        Propose();
    }

    private void OnDecided(EpochRecord epoch)
    {
        History.Keep(epoch);
        Learnt?.Invoke(epoch);
    }

    /// <summary>A proposer that is behind gets the decided epoch, so it cannot decide it again.</summary>
    private void Answer<T>(NodeId from, EpochRecord decided, Func<T, IWireMessage?> vote, T question)
    {
        Learnt?.Invoke(decided);
        _openChecks = History.Current is not null && VoterCount > SmallMesh.MembersMax ? Math.Min(_openChecks, OpenChecksMax) : _openChecks;
        IWireMessage? answer = History.Number > decided.Number ? new EpochNews(History.Current!) : vote(question);
        if (answer is not null)
        {
            _context.Outbox.Send(from, answer);
        }
    }

    private void Propose()
    {
        if (History.Current is null || History.IsRemoved(_context.Self) || !_proposer.IsReady(_context.Now))
        {
            return;
        }

        if (_wanted.Count > 0)
        {
            Removal[] removals = [.. _wanted.SelectMany(wanted => wanted.Targets).DistinctBy(target => target.Node).Select(MakeRemoval)];
            Begin(removals, admit: false, QuorumFor([.. _wanted.Where(wanted => wanted.AssertOff).SelectMany(wanted => wanted.Targets).Select(target => target.Node)]));
        }
        else if (_context.Now >= _nextCheck + _context.Lag.Grace)
        {
            _nextCheck = _context.Now + _context.Settings.EpochInterval;
            bool admits = !_context.Pace.IsChurning(_context.Now) || _context.Now - _lastAdmission >= AdmissionDelayMax;
            _lastAdmission = admits ? _context.Now : _lastAdmission;
            if (IsLeftOpen())
            {
                _proposer.Begin(History.Current, _acceptor.AcceptedFor(History.Number + 1)!, Quorum, _context.Now);
            }
            else if (IsSmallestReachableVoter())
            {
                Begin([], admits, Quorum);
            }
        }
    }

    private bool IsLeftOpen()
    {
        bool open = History.IsVoter(_context.Self) && _acceptor.AcceptedFor(History.Number + 1) is not null && CanDecide([]);
        _openChecks = open ? _openChecks + 1 : 0;
        if (_openChecks <= OpenChecksMax || VoterCount <= SmallMesh.MembersMax || _context.Settings.Sabotage == Sabotage.IgnoreOverload)
        {
            return _openChecks > OpenChecksMax;
        }

        // If hundreds of voters all tried, each would reject the others' attempts. So one in so many does at first, and more while none is heard.
        return _context.Random.Next(VoterCount) < _openChecks - OpenChecksMax;
    }

    private void Begin(Removal[] fresh, bool admit, EpochQuorum quorum)
    {
        EpochRecord next = Compose(fresh, admit);
        bool changes = !next.Voters.AsSpan().SequenceEqual(History.Current!.Voters.AsSpan()) || next.Removals.Length != History.Current.Removals.Length;
        if (changes && next.Voters.Length > 0 && quorum.IsReached(Reachable))
        {
            _proposer.Begin(History.Current, next, quorum, _context.Now);
        }
    }

    private EpochRecord Compose(Removal[] fresh, bool admit)
    {
        SortedDictionary<NodeId, Removal> removals = new(History.Removals.ToDictionary());
        foreach (Removal removal in fresh)
        {
            removals.TryAdd(removal.Node, removal);
        }

        SortedSet<NodeId> voters = [.. History.Current!.Voters];
        if (admit)
        {
            voters.UnionWith(_context.Requester.Peers.Where(_context.Table.Nodes.ContainsKey));
        }

        voters.RemoveWhere(voter => removals.ContainsKey(voter) || _context.Replicas.IsLeaving(voter));
        if (voters.Count == 0)
        {
            voters.Add(_context.Self);
        }

        return new EpochRecord(History.Number + 1, [.. voters], [.. removals.Values]);
    }

    private Removal MakeRemoval(RemovalTarget target)
    {
        ImmutableSortedSet<NodeId> targets = [.. _wanted.SelectMany(wanted => wanted.Targets).Select(other => other.Node)];
        NodeId successor = Voters.Intersect(Reachable).Except(targets).Where(voter => !_context.Replicas.IsLeaving(voter)).Append(_context.Self).First();
        return new Removal(target.Node, target.Name, successor, History.Number + 1, target.By ?? _context.Table.NameOf(_context.Self));
    }

    /// <summary>A majority of all voters if one is reachable; <c>--assert-off</c> shrinks the quorum only otherwise.</summary>
    private EpochQuorum QuorumFor(IReadOnlyCollection<NodeId> assertedOff) =>
        _context.Settings.Sabotage == Sabotage.MajorityOfOthers
            ? Quorum.Without(_wanted.SelectMany(wanted => wanted.Targets).Select(target => target.Node))
        : Quorum.IsReached(Reachable) ? Quorum : Quorum.Without(Absent(assertedOff));

    /// <summary>
    /// The former ids of other restored hosts cannot vote either, or two restores of three hosts would block each
    /// other. Each must still acknowledge the removal or be removed itself, before any address is used again.
    /// </summary>
    private IEnumerable<NodeId> Absent(IReadOnlyCollection<NodeId> assertedOff) => assertedOff.Count == 0
        ? []
        : Reachable.SelectMany(host => _context.AttributesOf(host).FormerIds()).Except(Reachable).Union(assertedOff);

    private bool IsSmallestReachableVoter() =>
        Voters.FirstOrDefault(voter => voter == _context.Self || _context.Requester.Peers.Contains(voter)) == _context.Self
        && History.IsVoter(_context.Self);
}
