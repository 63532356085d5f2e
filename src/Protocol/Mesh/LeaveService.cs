using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Leaving (R21): the node names a successor and grants it every block, and the successor copies this node's networks into its own log. Only when that log shows all
/// of this as durable are this node's records deleted and the request answered.
/// </summary>
public sealed class LeaveService(MeshContext context, NetworkService networks, EpochService epochs, KeyService keys)
{
    private readonly List<long> _waiting = [];
    private bool _isAsking;

    public bool IsLeaving => context.Replicas.IsLeaving(context.Self);

    public void Request(long request)
    {
        // A host that has left gets no new key, so a rotation just after its last record cuts off the acknowledgement for good.
        if (context.Replicas.HasLeft(context.Self) && keys.IsLeftOut)
        {
            context.Outbox.Refuse(
                request,
                "this host has left the mesh, but no other host can confirm it, because the mesh's key has since been rotated: "
                + $"run 'meshnet node rm {context.Self} --assert-off' on another host, and 'meshnet reset --force' here",
                RefusalCode.HostUnreachable);
            return;
        }

        if (context.Replicas.HasLeft(context.Self))
        {
            _waiting.Add(request);
            AnswerWhenAcknowledged();
            return;
        }

        if (NetworkUsers.RefusalToLeave(context) is { } inUse)
        {
            context.Outbox.Refuse(request, inUse, RefusalCode.InUse);
            return;
        }

        bool reachesOnlyJoiners = SmallestPeer(_ => true) is null && !context.Requester.Peers.All(HasJoined);
        if (reachesOnlyJoiners || (context.Table.Nodes.Count > 1 && context.Requester.Peers.Count == 0))
        {
            context.Outbox.Refuse(
                request,
                "no other host can be reached to take over this host's addresses: try again when one can be, or abandon them with 'meshnet reset --force'",
                RefusalCode.Unavailable);
            return;
        }

        if (context.Requester.Peers.Count > 0 && !IsLeaving && epochs.ReasonNotToLeave is { } reason)
        {
            context.Outbox.Refuse(request, reason, RefusalCode.NotReady);
            return;
        }

        _waiting.Add(request);
        if (!IsLeaving && context.Requester.Peers.Count > 0)
        {
            NameSuccessor();
        }
    }

    /// <summary>Takes the next step of leaving, if this node is leaving.</summary>
    public void Advance()
    {
        if (_waiting.Count == 0 && !IsLeaving)
        {
            return;
        }

        if (context.Journal.Value(RecordKey.Leaving) is { } leaving && !IsLastHost())
        {
            // Blocks gained since, from an in-flight grant or as another node's successor, are handed over too.
            NodeId successor = LeavingRecord.Decode(leaving).Successor;
            if (context.Replicas.HasLeft(successor) || context.Epochs.IsRemoved(successor))
            {
                NameSuccessor();
                return;
            }

            if (IsInCycle() && SuccessorToEndCycle() is var better && better != successor)
            {
                Name(better);
                return;
            }

            HandOver(successor);
            if (!epochs.IsReleased || (!HasInherited(successor) && context.Settings.Sabotage != Sabotage.LeaveWithoutAcknowledgement))
            {
                return;
            }

            // Written first, so that no partial delta deletes the other records without it.
            context.Journal.Put(RecordKey.Leaving, new LeavingRecord(successor, context.Replicas.Watermark(successor)).Encode());
        }

        if (context.Admissions.IsOn && context.Table.Nodes.TryGetValue(context.Self, out NodeRecord? self))
        {
            context.Admissions.Put(context.Admissions.Own with { FormerName = self.Name });
        }

        foreach (LogEntry entry in context.Journal.Log.Entries.Where(entry => entry.Value is not null && !Outlives(entry.Key.Kind)))
        {
            context.Journal.Delete(entry.Key);
        }

        AnswerWhenAcknowledged();
    }

    /// <summary>Replies once the reachable members, and at least one that stays, know that this node has left.</summary>
    private void AnswerWhenAcknowledged()
    {
        // Every acknowledgement calls this again. Querying all peers each time would double the messages every round.
        if (_isAsking || _waiting.Count == 0)
        {
            return;
        }

        _isAsking = true;
        context.Acknowledgements.Await(context.Self, context.Replicas.Own.Watermark, context.Now, Answer, IsKnownTo);
    }

    private bool IsKnownTo(IReadOnlySet<NodeId> holders)
    {
        NodeId[] others = [.. context.Table.Nodes.Keys.Where(node => node != context.Self && !context.Epochs.IsRemoved(node))];
        // A host that leaves too may be gone before it has passed the news on, or before it has answered.
        return others.Any(Stays) ? others.Where(Stays).Any(holders.Contains) : others.Intersect(context.Requester.Peers).All(holders.Contains);
    }

    private void Answer()
    {
        _isAsking = false;
        foreach (long request in _waiting)
        {
            context.Outbox.Reply(request, Acknowledged.Instance);
        }

        _waiting.Clear();
    }

    /// <summary>Reclaims our grants that a departed node never accepted.</summary>
    public void TakeBack(NodeId leaver)
    {
        if (!context.Epochs.IsRemoved(context.Self))
        {
            context.Ledger.TakeBack(leaver, context.IsAlive);
        }
    }

    /// <summary>Takes over the networks of a leaving node that named us as its successor.</summary>
    public void Inherit(NodeId leaver)
    {
        if (context.Replicas.HasLeft(context.Self)
            || context.Replicas.Log(leaver) is not { } log
            || log.Value(RecordKey.Leaving) is not { } value
            || LeavingRecord.Decode(value).Successor != context.Self)
        {
            return;
        }

        foreach (LogEntry entry in log.OfKind(RecordKind.Network))
        {
            networks.Inherit(entry);
        }

        foreach (LogEntry entry in log.OfKind(RecordKind.OrphansAdopted))
        {
            context.Journal.Put(entry.Key, entry.Value!);
        }

        if (EpochOf(log) is { } epoch && epoch == context.Epochs.Current)
        {
            context.Epochs.Keep(epoch);
        }
    }

    /// <summary>
    /// Records kept after leaving: the floor (R8), the successor, accepted grant numbers, for donors with grants in
    /// flight, its token, its virtual IPs, the edges, the choices for services, and its revocations (I15).
    /// </summary>
    private static bool Outlives(RecordKind kind) =>
        kind is RecordKind.Head or RecordKind.GrantTaken or RecordKind.Leaving or RecordKind.Admission
            or RecordKind.ClientRevoked or RecordKind.VirtualIp or RecordKind.Edge or RecordKind.ServiceChoice;

    /// <summary>Names the reachable node with the smallest id that stays; if none stays, the smallest of all.</summary>
    private void NameSuccessor() => Name(SmallestPeer(Stays) ?? SmallestPeer(_ => true));

    /// <summary>Nodes that leave at the same time may name each other, and would pass their blocks round for ever.</summary>
    private bool IsInCycle()
    {
        HashSet<NodeId> seen = [];
        NodeId next = context.Self;
        while (seen.Add(next) && !context.Replicas.HasLeft(next) && context.Replicas.Log(next)?.Value(RecordKey.Leaving) is { } value)
        {
            next = LeavingRecord.Decode(value).Successor;
            if (next == context.Self)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A node that stays. If all leave, one collects the blocks and goes last: the voter that the epochs keep, or else the node with the smallest id.</summary>
    /// <returns>Null if this node must keep its blocks for now.</returns>
    private NodeId? SuccessorToEndCycle() => SmallestPeer(Stays)
        ?? (context.Epochs.IsVoter(context.Self) ? null : SmallestPeer(context.Epochs.IsVoter) ?? SmallestPeer(peer => peer.CompareTo(context.Self) < 0));

    /// <summary>The mesh ends with this node, so it needs no successor.</summary>
    private bool IsLastHost() =>
        context.Epochs.Current is { } epoch && epoch.Voters.Concat(context.Table.Nodes.Keys).All(node => node == context.Self || context.Replicas.HasLeft(node));

    private bool Stays(NodeId peer) => !context.Replicas.IsLeaving(peer);

    /// <summary>Until then a join can be undone, which leaves no log that says what became of a grant.</summary>
    private bool HasJoined(NodeId peer) => context.Replicas.Log(peer)?.Entry(RecordKey.Node) is not null;

    private NodeId? SmallestPeer(Func<NodeId, bool> qualifies) => context.Requester.Peers
        .Where(peer => HasJoined(peer) && !context.Replicas.HasLeft(peer) && !context.Epochs.IsRemoved(peer))
        .Where(qualifies)
        .Min(peer => (NodeId?)peer);

    private void Name(NodeId? chosen)
    {
        if (chosen is { } successor)
        {
            context.Journal.Put(RecordKey.Leaving, new LeavingRecord(successor, LogVersion.Zero).Encode());
            HandOver(successor);
        }
    }

    private static EpochRecord? EpochOf(NodeLog log) => log.Value(RecordKey.Epoch) is { } value ? EpochRecord.Decode(value) : null;

    private void HandOver(NodeId successor)
    {
        foreach (SpaceId space in context.Ledger.Spaces.Where(context.IsAlive).ToArray())
        {
            foreach (Block block in context.Ledger.Space(space).Owned.Keys.ToArray())
            {
                context.Ledger.Grant(space, block, successor, askId: 0);
            }
        }
    }

    private bool HasInherited(NodeId successor) =>
        !context.Journal.Log.OfKind(RecordKind.Grant).Any()
        && context.Replicas.Log(successor) is { } log
        && context.Journal.Log.OfKind(RecordKind.Network).All(
            entry => log.Value(entry.Key) is not null || NetworkRecord.Decode(entry.Value!).Traits.HasFlag(NetworkTraits.IpamOnly))
        && context.Journal.Log.OfKind(RecordKind.OrphansAdopted).All(entry => log.Value(entry.Key) is not null)
        && (EpochOf(context.Journal.Log) is not { } epoch || EpochOf(log)?.CompareTo(epoch) >= 0);
}
