using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Epochs;

/// <summary>The state machine's entry point for epochs: voters, removals, and removed nodes' orphaned allocations.</summary>
public sealed class EpochService
{
    private readonly MeshContext _context;
    private readonly EpochAcceptor _acceptor;
    private readonly EpochCoordinator _coordinator;
    private readonly SealedLogs _logs;
    private readonly RemovalAcknowledgements _acknowledgements;
    private readonly OrphanService _orphans;
    private readonly RemovalService _removals;
    private readonly WithdrawalService _withdrawal;
    private readonly SortedSet<NodeId> _forgotten = [];
    private TimeSpan _nextCheck;

    public EpochService(MeshContext context, uint start, NetworkService networks, EndpointService endpoints)
    {
        _context = context;
        _acceptor = new EpochAcceptor(context.Outbox);
        _coordinator = new EpochCoordinator(context, start, _acceptor);
        _coordinator.Learnt += Learn;
        _logs = new SealedLogs(context);
        _acknowledgements = new RemovalAcknowledgements(context, _logs);
        _orphans = new OrphanService(context, _logs, _acknowledgements, networks);
        _removals = new RemovalService(context, _coordinator, _logs, _orphans);
        _withdrawal = new WithdrawalService(context, endpoints);
    }

    /// <summary>A removed host's blocks and networks have not passed to its successor yet.</summary>
    public bool HasUnsettled => _logs.Unsettled.Any();

    /// <summary>Those hosts.</summary>
    public IEnumerable<NodeId> Unsettled => _logs.Unsettled.Select(removal => removal.Node);

    /// <summary>Why this node refuses everything, if it was removed.</summary>
    public string? Removed => _withdrawal.Reason;

    /// <summary>What keeps this host from leaving, as a sentence.</summary>
    public string? ReasonNotToLeave =>
        _logs.Unsettled.FirstOrDefault() is { } removal
            ? $"the removal of {removal.Name} is not finished and may still need this host: see 'meshnet node ls' for what it is waiting for, then try again"
            : _context.Epochs.IsVoter(_context.Self) && !_coordinator.CanDecide([])
                ? "leaving needs a majority of the voters, and too few can be reached: try again when they are back, or abandon them with 'meshnet reset --force'"
                : null;

    /// <summary>Whether this leaving node may delete its records: no vote or removal depends on it any more.</summary>
    public bool IsReleased => _coordinator.IsReleased && !_logs.Unsettled.Any();

    /// <summary>Whether enough voters can be reached, if these hosts are asserted off.</summary>
    public bool CanDecide(IReadOnlyCollection<NodeId> assertedOff) => _coordinator.CanDecide(assertedOff);

    public void Load(ReadBucket read)
    {
        _acceptor.Load(read);
        if (_acceptor.Base is { } known)
        {
            Note(known);
        }

        // This host's own lock-outs come first, so that those which a locked-out host wrote in return are ignored.
        if (_context.Journal.Value(RecordKey.Admission) is { } admission)
        {
            LockOut(AdmissionRecord.Decode(admission).LockedOut);
        }

        foreach (NodeLog log in _context.Replicas.Logs)
        {
            if (log.Value(RecordKey.Epoch) is { } epoch)
            {
                Note(EpochRecord.Decode(epoch));
            }

            foreach (LogEntry entry in log.OfKind(RecordKind.OrphansAdopted))
            {
                _logs.Settle(entry.Key.NodeId);
            }
        }
    }

    public void Found() => _coordinator.Found();

    /// <summary>Whether a change must be ignored. A deletion never is: it may have overtaken the removal's epoch.</summary>
    public bool Hides(RecordChange change) => change.New is not null && _logs.Hides(change.Owner, change.Key.Kind);

    public void TakeGrants(NodeId donor) => _acknowledgements.TakeGrants(donor);

    public void SettleGrants(NodeId recipient) => _acknowledgements.SettleGrants(recipient);

    internal void Request(long request, RemoveNodes asked, TokenService tokens) =>
        _removals.Request(request, asked, tokens);

    public EpochReport Report() => _removals.Report() with
    {
        IsSelfRemoved = Removed is not null,
        Undecided = [.. _context.Admissions.LockedOut.Where(host => !_context.Epochs.IsRemoved(host))],
    };

    public bool Receive(NodeId from, IWireMessage message) => _coordinator.Receive(from, message);

    public void OnRemovalNotice(NodeId by) => _withdrawal.Told(by);

    /// <inheritdoc cref="OrphanService.OnLateWithdrawal"/>
    public void OnLateWithdrawal(Removal removal, ImmutableArray<NodeId> grantees) => _orphans.OnLateWithdrawal(removal, grantees);

    /// <summary>Applies a changed record of any log.</summary>
    public void Apply(RecordChange change)
    {
        switch (change.Key.Kind)
        {
            case RecordKind.Epoch when change.New is not null:
                Learn(EpochRecord.Decode(change.New));
                break;
            case RecordKind.OrphansAdopted when change.New is not null:
                _logs.Settle(change.Key.NodeId);
                _acknowledgements.End(change.Key.NodeId);
                break;
            case RecordKind.RemovalSeen when change.New is not null:
                _acknowledgements.TakeGrants(change.Owner);
                break;
            case RecordKind.Admission when change.New is not null && !_context.Admissions.IsOut(change.Owner):
                LockOut(AdmissionRecord.Decode(change.New).LockedOut);
                return;
            case RecordKind.Node when change.New is not null && _context.Admissions.LockedOut.Contains(change.Owner):
                // A joiner may hear of the lock-out first, and then never shows this record.
                _context.Table.RememberName(change.Owner, NodeRecord.Decode(change.New).Name);
                break;
            case RecordKind.Node or RecordKind.Withdrawn or RecordKind.AssertedOff:
                break;
            default:
                return;
        }

        _orphans.Notice();
    }

    public void Tick()
    {
        _coordinator.Tick();
        _withdrawal.Tick();
        if (_context.Now >= _nextCheck)
        {
            _nextCheck = _context.Now + _context.Settings.EpochInterval;
            _context.Epochs.Tidy();
            _orphans.Notice();
        }
    }

    public void Advance()
    {
        _withdrawal.Advance();
        if (_orphans.Advance())
        {
            ForgetRemoved();
        }

        _removals.Advance();
    }

    private void ForgetRemoved()
    {
        foreach (NodeId removed in _context.Epochs.Removals.Keys)
        {
            if (!_forgotten.Contains(removed) && (_logs.IsSettled(removed) || _orphans.IsOut(removed)))
            {
                _forgotten.Add(removed);
                _context.Outbox.Forget(removed);
            }
        }
    }

    /// <summary>Such a host's addresses stay its own, so this needs no agreement.</summary>
    private void LockOut(ImmutableArray<NodeId> hosts)
    {
        foreach (NodeId host in hosts.Where(host => host != _context.Self && _context.Admissions.LockedOut.Add(host)))
        {
            if (_context.Replicas.Log(host)?.Value(RecordKey.Node) is { } record)
            {
                _context.Table.RememberName(host, NodeRecord.Decode(record).Name);
            }

            _logs.Seal(host);
        }
    }

    private void Learn(EpochRecord epoch)
    {
        foreach (Removal removal in Note(epoch).Where(removal => removal.Node != _context.Self))
        {
            _context.Outbox.Announce(
                EpochProblems.HostRemoved.Raise(
                    removal.Name, (host: removal.Name, id: removal.Node.ToShortString(), remover: removal.By)));
        }
    }

    private IReadOnlyList<Removal> Note(EpochRecord epoch)
    {
        IReadOnlyList<Removal> fresh = _context.Epochs.Learn(epoch);
        foreach (Removal removal in fresh)
        {
            _context.Table.RememberName(removal.Node, removal.Name);
            _logs.Seal(removal.Node);
        }

        _context.Requester.Peers = [.. _context.Requester.Peers.Where(peer => !_context.Epochs.IsRemoved(peer))];
        _coordinator.Passed(epoch.Number);
        _orphans.Notice();
        return fresh;
    }
}
