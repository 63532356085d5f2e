using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Keys;

/// <summary>The recipients of a new key and their rotation progress, from the logs.</summary>
internal sealed class KeyMembers(MeshContext context)
{
    public KnownKeys Known { get; } = new(context);

    /// <summary>The highest key stamp in any log.</summary>
    public ulong Stamp { get; private set; }

    /// <summary>The highest <see cref="KeyId.Lockouts"/> in any log.</summary>
    public uint Lockouts => new KeyId(Stamp, Fingerprint: 0).Lockouts;

    /// <summary>The highest <see cref="KeyId.Generation"/> in any log.</summary>
    public uint Generation { get; private set; }

    /// <summary>Members that have neither left nor been removed: a new key must not readmit a removed host.</summary>
    public IEnumerable<NodeId> All =>
        context.Replicas.Logs.Where(log => log.Value(RecordKey.Node) is not null && !context.Admissions.IsOut(log.Owner)).Select(log => log.Owner);

    /// <summary>Those that can be reached, without this host.</summary>
    public IReadOnlyList<NodeId> Reachable => context.Requester.Peers;

    /// <summary>Whether the mesh accepts this host's key. Hosts that joined with an old key reach each other, so one that is not a voter yet must reach a voter.</summary>
    public bool IsConnected => context.Epochs.Current is null || context.Epochs.IsVoter(context.Self)
        ? Reachable.Count > 0
        : Reachable.Any(peer => context.Epochs.IsVoter(peer) && context.Replicas.Log(peer)?.Value(RecordKey.Withdrawn) is null);

    public bool ReachesMajority => IsConnected && 2 * (Reachable.Count + 1) > All.Count();

    public KeyRecord? Record(NodeId node) => context.Replicas.Log(node)?.Value(RecordKey.Key) is { } value ? KeyRecord.Decode(value) : null;

    public string NamesOf(IEnumerable<NodeId> hosts) => Printable.List([.. hosts.Select(context.Table.NameOf)]);

    public void Apply(RecordChange change)
    {
        if (change.New is null)
        {
            return;
        }

        KeyRecord record = KeyRecord.Decode(change.New);
        Stamp = Math.Max(Stamp, record.Newest.Stamp);
        Generation = Math.Max(Generation, record.Newest.Generation);
        Known.Hear(change.Owner, record.Own);
    }

    /// <summary>Why no key can be made now, as a sentence, or null.</summary>
    public string? ReasonNotToRotate()
    {
        if (context.Epochs.Current is null)
        {
            return "this host is still joining the mesh, and no host would admit it with a different key: wait until 'meshnet status' shows it as ready";
        }

        foreach (NodeId member in All.Where(member => Known.Of(member) is null))
        {
            NodeRecord node = NodeRecord.Decode(context.Replicas.Log(member)!.Value(RecordKey.Node)!);
            return $"{node.Name} runs meshnet {node.Version}, which cannot rotate keys and would be locked out: "
                + "upgrade it, or remove it with 'meshnet node rm', then try again";
        }

        return null;
    }

    public ImmutableSortedDictionary<NodeId, PublicKey> PublicKeys(Func<NodeId, bool> isEntitled) =>
        All.Where(isEntitled).ToImmutableSortedDictionary(member => member, member => Known.Of(member)!);

    public ImmutableArray<HostKey> Progress(KeyId key, KeyNews? news) =>
    [
        .. All.Select(member => new HostKey(
            member, context.Table.NameOf(member), member == context.Self || Reachable.Contains(member), Progress(member, key, news))),
    ];

    private KeyProgress Progress(NodeId member, KeyId key, KeyNews? news) => Record(member) switch
    {
        { } record when record.Newest.Fingerprint == key.Fingerprint => record.Primary == record.Newest ? KeyProgress.Switched : KeyProgress.Installed,
        _ when news?.For(member) is not null => KeyProgress.Lacking,
        // It is this host that is behind.
        { } record when record.Newest > key => KeyProgress.Switched,
        // A host that has just joined may lack a key record; its messages arrive under a key that is in use.
        null => KeyProgress.Switched,
        _ when news is { IsComplete: false } => KeyProgress.Lacking,
        _ => KeyProgress.LeftOut,
    };
}
