using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Keys;

/// <summary>Who gets a new key, and how far each is with it, as the logs say.</summary>
internal sealed class KeyMembers(MeshContext context)
{
    private readonly SortedDictionary<NodeId, KeyRecord> _records = [];

    public KnownKeys Known { get; } = new(context);

    /// <summary>The highest stamp that anybody has shown.</summary>
    public ulong Stamp { get; private set; }

    /// <summary>All that have not left and were not removed: a host that somebody shut out must not get in again by a new key.</summary>
    public IEnumerable<NodeId> All =>
        context.Replicas.Logs.Where(log => log.Value(RecordKey.Node) is not null && !context.Epochs.IsRemoved(log.Owner)).Select(log => log.Owner);

    /// <summary>Those that can be reached, without this host.</summary>
    public IReadOnlyList<NodeId> Reachable => context.Requester.Peers;

    public KeyRecord? Record(NodeId node) => _records.GetValueOrDefault(node);

    public void Apply(RecordChange change)
    {
        if (change.New is null)
        {
            _records.Remove(change.Owner);
            return;
        }

        KeyRecord record = KeyRecord.Decode(change.New);
        _records[change.Owner] = record;
        Stamp = Math.Max(Stamp, record.Newest.Stamp);
        Known.Hear(change.Owner, record.Own);
    }

    /// <summary>Why no key can be made now, as a sentence, or null.</summary>
    public string? ReasonNotToRotate()
    {
        if (context.Epochs.Current is null)
        {
            return "this host is still joining the mesh, and with another key nobody would let it in: wait until 'meshnet status' shows it as ready";
        }

        foreach (NodeId member in All.Where(member => Known.Of(member) is null))
        {
            NodeRecord node = NodeRecord.Decode(context.Replicas.Log(member)!.Value(RecordKey.Node)!);
            return $"{node.Name} runs meshnet {node.Version}, which cannot change keys and would be shut out: "
                + "upgrade it, or remove it with 'meshnet node rm', then try again";
        }

        return null;
    }

    public ImmutableSortedDictionary<NodeId, PublicKey> PublicKeys() =>
        All.ToImmutableSortedDictionary(member => member, member => Known.Of(member)!);

    public ImmutableArray<HostKey> Progress(KeyId key, KeyNews? news) =>
    [
        .. All.Select(member => new HostKey(
            member, context.Table.NameOf(member), member == context.Self || Reachable.Contains(member), Progress(member, key, news))),
    ];

    private KeyProgress Progress(NodeId member, KeyId key, KeyNews? news) => Record(member) switch
    {
        { } record when record.Newest.Fingerprint == key.Fingerprint => record.Spoken == record.Newest ? KeyProgress.Switched : KeyProgress.Installed,
        _ when news?.For(member) is not null => KeyProgress.Lacking,
        // An earlier version says nothing of keys: what is heard of it is sealed with one that is in use.
        null => KeyProgress.Switched,
        _ => KeyProgress.LeftOut,
    };
}
