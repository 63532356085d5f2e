using MeshNet.Protocol.Epochs;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// Makes lock-outs and revocations outlive their author (I15). Every host repeats them in its own admission record,
/// which puts them on its disk and shows the other hosts that it has them.
/// </summary>
internal sealed class Restrictions(MeshContext context, KeyMembers members, KeyHolders holders, EpochService epochs)
{
    private bool _isStale;

    private Admissions Admissions => context.Admissions;

    /// <summary>A rotation that ends all tokens ends their revocations too.</summary>
    private IEnumerable<Revocation> Revocations => Admissions.Records.Values
        .SelectMany(record => record.Revocations)
        .Where(revocation => revocation.Generation >= holders.Generation);

    private IEnumerable<string> RevokedIds => Revocations.Select(revocation => revocation.Id).Distinct();

    /// <summary>An admission record has changed.</summary>
    public void Invalidate(AdmissionRecord changed) =>
        _isStale |= !changed.LockedOut.IsEmpty || !changed.Revocations.IsEmpty;

    /// <summary>Call it only while this host is a member.</summary>
    public void Repeat()
    {
        if (!_isStale)
        {
            return;
        }

        _isStale = false;
        AdmissionRecord own = Admissions.Own;
        if (Admissions.AwaitingRemoval.Except(own.LockedOut).Any() || RevokedIds.Except(own.Revoked).Any())
        {
            // An earlier version revoked a token by listing its id alone, which must stay while the token is offered.
            IEnumerable<string> offered = Admissions.Offered(holders.Generation);
            Admissions.Put(own with
            {
                LockedOut = [.. Admissions.AwaitingRemoval],
                Revoked = [.. own.Revoked.Intersect(offered).Union(RevokedIds)],
            });
        }
    }

    /// <summary>The restrictions that some member has not confirmed. A token's has the token's id as subject.</summary>
    public IEnumerable<Problem> Unconfirmed()
    {
        IEnumerable<Problem?> lockouts =
            from host in Admissions.AwaitingRemoval.Concat(Admissions.IsOn ? epochs.Unsettled : [])
            let name = context.Table.NameOf(host)
            select Raise(name, $"the lock-out of {name}", members.All.Where(member => !HasLockedOut(member, host)));
        IEnumerable<Problem?> tokens =
            from id in RevokedIds
            select Raise(id, $"the revocation of token {id}", members.All.Where(member => !HasRevoked(member, id)));
        IEnumerable<Problem?> clients =
            from key in context.Table.Revocations.Select(revocation => revocation.Key)
            let client = context.Table.Endpoints(key.NetworkId).All.GetValueOrDefault(key.EndpointId)
            where client is { IsClient: true }
            select Raise(client.Name, $"the removal of client {client.Name}", [client.Owner]);
        IEnumerable<Problem?> edges =
            from edge in context.Edges.Removed
            let unaware = members.All.Where(member => context.Edges.IsUnaware(member, edge))
            select Raise($"edge {edge.Name}", $"the removal of edge {edge.Name}", unaware);
        return lockouts.Concat(tokens).Concat(clients).Concat(edges).OfType<Problem>()
            .DistinctBy(problem => problem.Key);
    }

    /// <summary>The members that joined with a revoked token, unknown to the host that revoked it.</summary>
    public IEnumerable<Problem> LateJoiners()
    {
        IEnumerable<Problem> problems =
            from revocation in Revocations
            from host in Admissions.AdmittedWith(revocation.Id).Except(revocation.Admitted)
            let name = context.Table.NameOf(host)
            select KeyProblems.RevokedTokenUsed.Raise(name, (name, revocation.Id, host.ToShortString()));
        return problems.DistinctBy(problem => problem.Key);
    }

    private Problem? Raise(string subject, string restriction, IEnumerable<NodeId> unaware)
    {
        NodeId[] hosts = [.. unaware];
        return hosts.Length == 0 ? null : KeyProblems.Unconfirmed.Raise(subject, (restriction, members.NamesOf(hosts)));
    }

    private bool HasLockedOut(NodeId member, NodeId host) =>
        Admissions.Of(member)?.LockedOut.Contains(host) == true
        || context.Replicas.Log(member)?.Value(RecordKey.RemovalSeen(host)) is not null;

    private bool HasRevoked(NodeId member, string id) =>
        Admissions.Of(member)?.Revoked.Contains(id) == true;
}
