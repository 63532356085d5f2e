namespace MeshNet.Protocol.Keys;

/// <summary>
/// The unreachable members that reject this host's key. They show hosts that were left out together, and so still reach
/// each other, that this is no partition.
/// </summary>
internal sealed class KeyRejects(MeshContext context, KeyState keys, KeyMembers members, KeyHolders holders)
{
    private readonly SortedDictionary<NodeId, TimeSpan> _lastAt = [];

    /// <summary>
    /// A member that was reset into another mesh rejects too, so one member is enough only if its log shows a newer
    /// key. A member that never had this host's key is itself behind, and does not count.
    /// </summary>
    public bool ShowGroupLeftOut =>
        Senders.Any(HasNewerKey) || Senders.Count(holders.HasNewest) > members.Reachable.Count + 1;

    private IEnumerable<NodeId> Senders => _lastAt
        .Where(reject => context.Now < reject.Value + KeyError.Lifetime)
        .Select(reject => reject.Key)
        .Intersect(members.All)
        .Except(members.Reachable);

    public void Note(NodeId sender) => _lastAt[sender] = context.Now;

    public void Clear() => _lastAt.Clear();

    /// <summary>A host that has just joined does not know its key's stamp, so the peers' keys count too.</summary>
    private bool HasNewerKey(NodeId member) =>
        members.Record(member)?.Newest is { } key
        && key > keys.Newest
        && !members.Reachable.Any(peer => members.Record(peer)?.Newest >= key);
}
