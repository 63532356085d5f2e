using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Epochs;

/// <summary>A removed node's blocks pass to its successor in two steps (R20): all members acknowledge with their claims, then it takes the rest.</summary>
public sealed class OrphanService(MeshContext context, SealedLogs logs, RemovalAcknowledgements acknowledgements, NetworkService networks)
{
    private readonly SortedDictionary<NodeId, NodeId[]> _unknownGrantees = [];
    private bool _due = true;

    /// <summary>Schedules a check: something changed that a handover may be waiting for.</summary>
    public void Notice() => _due = true;

    /// <summary>Acknowledges new removals and takes over the allocations that are ready. False if no check was due.</summary>
    public bool Advance()
    {
        if (!_due || context.Epochs.IsRemoved(context.Self))
        {
            return false;
        }

        _due = false;
        foreach (Removal removal in logs.Unsettled.ToArray())
        {
            acknowledgements.Acknowledge(removal);
        }

        foreach (Removal removal in logs.Unsettled.OrderBy(removal => removal.Epoch).ToArray())
        {
            if (context.Epochs.SuccessorOf(removal) == context.Self
                && (context.Settings.Sabotage == Sabotage.SuccessorUsesAtOnce || !WaitsFor(removal).Any()))
            {
                Take(removal);
            }
        }

        return true;
    }

    /// <summary>The removed node no longer uses anything: it has withdrawn, or was asserted off.</summary>
    public bool IsOut(NodeId removed) =>
        context.Replicas.Log(removed)?.Value(RecordKey.Withdrawn) is not null
        || context.Replicas.Logs.Any(log => log.Value(RecordKey.AssertedOff(removed)) is not null);

    /// <summary>
    /// Records a locked-out node's withdrawal, in the form that every version takes as the end of its claims. It does not count while a grantee is unknown here:
    /// nobody would wait for that host's claims, and its blocks would get a second owner.
    /// </summary>
    public void OnLateWithdrawal(Removal removal, ImmutableArray<NodeId> grantees)
    {
        NodeId[] unknown = [.. grantees.Where(host => context.Replicas.Log(host)?.Entry(RecordKey.Node) is null && !context.Epochs.IsRemoved(host))];
        if (unknown.Length > 0)
        {
            _unknownGrantees[removal.Node] = unknown;
        }
        else
        {
            context.Journal.Put(RecordKey.AssertedOff(removal.Node), new AssertedOff(removal.Name).Encode());
        }
    }

    /// <summary>What the successor still waits for before it can take over, as phrases.</summary>
    public IEnumerable<string> WaitsFor(Removal removal)
    {
        foreach (Removal other in logs.Unsettled)
        {
            if (MayStillAct(other.Node, removal) && !IsOut(other.Node))
            {
                string command = $"'meshnet node rm {other.Node.ToShortString()} --assert-off'";
                yield return _unknownGrantees.TryGetValue(other.Node, out NodeId[]? unknown)
                    ? $"the reset of {string.Join(" and ", unknown.Select(host => host.ToShortString()))}, which got addresses from {other.Name} and never reached this host "
                        + $"(see 'meshnet node ls --all' on {other.Name}; after the reset, run {command} here)"
                    : $"the withdrawal of {other.Name}, which is its confirmation that it has stopped using its "
                        + $"addresses ({command} if it is off for good)";
            }
        }

        foreach (NodeId member in MustAcknowledge(removal.Node))
        {
            if (acknowledgements.Seen(member, removal.Node) is not { } seen)
            {
                yield return $"the acknowledgement of {context.Table.NameOf(member)}";
            }
            else if (!HasAll(removal.Node, seen))
            {
                yield return $"the last records of {removal.Name}, which {context.Table.NameOf(member)} has";
            }
        }
    }

    /// <summary>Whether our replica of the removed node's log has what a member has acknowledged.</summary>
    private bool HasAll(NodeId removed, RemovalSeen seen)
    {
        NodeLog log = context.Replicas.Log(removed) ?? new(removed);
        return log.Watermark >= seen.Watermark && seen.Records.All(log.Covers);
    }

    /// <summary>A removed node may use its own blocks, accept grants until it acknowledges, or have taken over as successor before it knew.</summary>
    private bool MayStillAct(NodeId node, Removal removal) =>
        node == removal.Node
        || !acknowledgements.HasSeen(node, removal.Node)
        || context.Epochs.SuccessorsOf(removal).Contains(node);

    /// <summary>Every remaining member, and every recipient of a grant from the removed node, known to us or not.</summary>
    private SortedSet<NodeId> MustAcknowledge(NodeId removed)
    {
        SortedSet<NodeId> members = [.. context.Table.Nodes.Keys, .. context.Admissions.LockedOut];
        if (context.Replicas.Log(removed) is { } log)
        {
            members.UnionWith(log.OfKind(RecordKind.Grant).Select(entry => entry.Key.NodeId).Where(taker => !context.Replicas.HasLeft(taker)));
        }

        members.ExceptWith(context.Epochs.Removals.Keys);
        if (context.Settings.Sabotage == Sabotage.SkipUnreachableGrantee)
        {
            members.IntersectWith(context.Requester.Peers);
        }

        return members;
    }

    private void Take(Removal removal)
    {
        foreach (BlockClaim claim in OrphansOf(removal.Node).Remainder().Where(claim => context.IsAlive(claim.Space)).ToArray())
        {
            context.Ledger.Inherit(claim.Space, claim.Block, claim.Version);
        }

        if (context.Replicas.Log(removal.Node) is { } log)
        {
            foreach (LogEntry entry in log.OfKind(RecordKind.Network))
            {
                networks.Inherit(entry);
            }
        }

        context.Journal.Put(RecordKey.OrphansAdopted(removal.Node), []);
        context.Outbox.Tell(
            $"this host has taken over the addresses and networks of {removal.Name}, which was removed");
    }

    private OrphanedAllocations OrphansOf(NodeId removed)
    {
        OrphanedAllocations orphaned = new();
        foreach (NodeLog log in context.Replicas.Logs)
        {
            if (log.Owner == removed)
            {
                if (context.Settings.Sabotage != Sabotage.DropRemovedLog)
                {
                    AddOwn(orphaned, log);
                }

                continue;
            }

            AddOwed(orphaned, log, removed);
            if (context.Epochs.IsRemoved(log.Owner))
            {
                Visit(log, orphaned.ExceptOwned, (_, claim) => orphaned.ExceptGranted(claim));
            }

            if (acknowledgements.Seen(log.Owner, removed) is { } seen)
            {
                seen.Owned.ToList().ForEach(orphaned.ExceptClaimed);
                seen.Granted.ToList().ForEach(orphaned.ExceptGranted);
            }
        }

        Visit(context.Journal.Log, orphaned.ExceptClaimed, (_, _) => { });
        context.Table.VirtualIpClaims.ToList().ForEach(orphaned.ExceptClaimed);
        return orphaned;
    }

    /// <summary>A grant in flight between two removed nodes counts among the recipient's orphaned allocations.</summary>
    private void AddOwn(OrphanedAllocations orphaned, NodeLog log) => Visit(log, orphaned.AddOwned, (key, claim) =>
    {
        if (!context.Epochs.IsRemoved(key.NodeId))
        {
            orphaned.AddGranted(claim);
        }
    });

    /// <summary>Grants to the removed node that it never accepted are orphaned too.</summary>
    private void AddOwed(OrphanedAllocations orphaned, NodeLog donor, NodeId removed)
    {
        ulong taken = context.Replicas.Log(removed)?.Value(RecordKey.GrantTaken(donor.Owner)) is { } value ? GrantTaken.Decode(value).Number : 0;
        Visit(donor, _ => { }, (key, claim) =>
        {
            if (key.NodeId == removed && key.Second > taken)
            {
                orphaned.AddGranted(claim);
            }
        });
    }

    private static void Visit(NodeLog log, Action<BlockClaim> owned, Action<RecordKey, BlockClaim> granted)
    {
        foreach (LogEntry entry in log.OfKind(RecordKind.Block))
        {
            owned(new(entry.Key.SpaceId, entry.Key.BlockValue, BlockRecord.Decode(entry.Value!).Version));
        }

        foreach (LogEntry entry in log.OfKind(RecordKind.Grant))
        {
            GrantRecord grant = GrantRecord.Decode(entry.Value!);
            granted(entry.Key, new(grant.Space, grant.Block, grant.Version));
        }
    }
}
