using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Keys;

/// <summary>The <see cref="AdmissionRecord"/>s of all logs, and which tokens they make valid.</summary>
internal sealed class Admissions(MeshContext context)
{
    private readonly SortedDictionary<NodeId, AdmissionRecord> _records = [];

    /// <summary>The mesh's tokens only admit, and a removal rotates its key.</summary>
    public bool IsOn => _records.Count > 0;

    public IReadOnlyDictionary<NodeId, AdmissionRecord> Records => _records;

    public AdmissionRecord Own => Of(context.Self) ?? new(_records.Values.Select(record => record.Rank).DefaultIfEmpty().Max() + 1);

    /// <summary>Every token in any log, valid or not.</summary>
    public IEnumerable<(NodeId Owner, TokenKey Key, bool IsShared)> Tokens => _records.SelectMany(
        pair => new[] { pair.Value.Own, pair.Value.Shared }.OfType<TokenKey>().Select(key => (pair.Key, key, ReferenceEquals(key, pair.Value.Shared))));

    /// <summary>The other hosts that any record has named in <see cref="AdmissionRecord.LockedOut"/>.</summary>
    public SortedSet<NodeId> LockedOut { get; } = [];

    /// <summary>The hosts that are locked out, and whose removal has found no majority yet.</summary>
    public IEnumerable<NodeId> AwaitingRemoval => LockedOut.Where(host => !context.Epochs.IsRemoved(host));

    public ImmutableSortedSet<NodeId> Out => [.. context.Epochs.Removals.Keys, .. LockedOut];

    public AdmissionRecord? Of(NodeId node) => _records.GetValueOrDefault(node);

    /// <summary>An epoch has removed it, or an operator has locked it out ahead of that epoch.</summary>
    public bool IsOut(NodeId node) => context.Epochs.IsRemoved(node) || LockedOut.Contains(node);

    /// <returns>Whether the record's tokens have changed.</returns>
    public bool Apply(RecordChange change)
    {
        AdmissionRecord record = AdmissionRecord.Decode(change.New);
        _records[change.Owner] = record;
        if (record.FormerName.Length > 0)
        {
            context.Table.RememberName(change.Owner, record.FormerName);
        }

        return record.Own is not null || record.Shared is not null;
    }

    public void Put(AdmissionRecord record)
    {
        _records[context.Self] = record;
        context.Journal.Put(RecordKey.Admission, record.Encode());
    }

    public HashSet<string> Revoked() =>
        [.. _records.Values.SelectMany(record => record.Revoked), .. Own.Revocations.Select(own => own.Id)];

    public IEnumerable<(NodeId Owner, TokenKey Key, bool IsShared)> Valid(uint generation)
    {
        HashSet<string> revoked = Revoked();
        return Tokens
            .Where(token => token.Key.Generation == generation && (!IsOut(token.Owner) || context.Settings.Sabotage == Sabotage.KeepTokenOfRemoved))
            .DistinctBy(token => token.Key.Channel)
            .Where(token => !revoked.Contains(token.Key.Id));
    }

    /// <summary>The ids of a generation's tokens, revoked or not.</summary>
    public IEnumerable<string> Offered(uint generation) =>
        Tokens.Where(token => token.Key.Generation == generation).Select(token => token.Key.Id);

    /// <summary>The members that joined with this token.</summary>
    public IEnumerable<NodeId> AdmittedWith(string id) =>
        context.Table.Nodes.Keys.Where(member => Of(member)?.AdmittedWith?.Id == id);

    /// <summary>The members that joined with a credential of this host.</summary>
    public IEnumerable<NodeId> AdmittedBy(NodeId issuer) =>
        _records.Where(pair => pair.Value.AdmittedWith?.Issuer == issuer && context.Table.Nodes.ContainsKey(pair.Key)).Select(pair => pair.Key);
}
