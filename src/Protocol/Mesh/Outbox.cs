namespace MeshNet.Protocol.Mesh;

/// <summary>
/// The output of one state machine input. The shell commits <see cref="Writes"/> in one transaction and only then runs the <see cref="Effects"/>, in order: a
/// promise is on disk before it is sent (R6). Several inputs may share a commit.
/// </summary>
public sealed class Outbox
{
    /// <summary>A first sync writes several rows for each host, and its list should not stay that large.</summary>
    private const int KeptCapacityMax = 256;

    public List<StoreWrite> Writes { get; } = [];

    public List<Effect> Effects { get; } = [];

    /// <summary>Set when the writes carry a promise to peers, and so need an fsync.</summary>
    public bool MustCommit { get; private set; }

    /// <summary>The writes must survive a daemon crash. Replicated rows need not: they may share a later commit.</summary>
    public bool MustWrite { get; private set; }

    public void Write(string bucket, byte[] key, byte[]? value)
    {
        Writes.Add(new(bucket, key, value));
        (MustCommit, MustWrite) = (true, true);
    }

    /// <summary>A row that only this host's Docker relies on. A power cut ends its containers too, so it needs no fsync (R6).</summary>
    public void WriteForHost(string bucket, byte[] key, byte[]? value)
    {
        Writes.Add(new(bucket, key, value));
        MustWrite = true;
    }

    public void WriteLater(string bucket, byte[] key, byte[]? value) => Writes.Add(new(bucket, key, value));

    public void Send(NodeId to, IWireMessage message) => Effects.Add(new Effect.Send(to, message));

    public void Reply(long request, object answer) => Effects.Add(new Effect.Reply(request, answer));

    public void Refuse(long request, string reason, RefusalCode code) => Reply(request, new Refused(reason, code));

    public void Forget(NodeId node) => Effects.Add(new Effect.Forget(node));

    public void Tell(string text) => Effects.Add(new Effect.Tell(Warning: false, text));

    public void Warn(string text) => Effects.Add(new Effect.Tell(Warning: true, text));

    public void Announce(Problem notice) => Effects.Add(new Effect.Announce(notice));

    public void Committed()
    {
        Writes.Clear();
        Writes.Capacity = Math.Min(Writes.Capacity, KeptCapacityMax);
        (MustCommit, MustWrite) = (false, false);
    }
}
