namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Holds back a joiner's node record until the mesh's state has arrived. That record makes a host a member and a voter, so a join that fails earlier leaves nothing
/// for the others to wait for.
/// </summary>
internal sealed class PendingJoin(MeshContext context)
{
    private NodeRecord? _record;
    private bool _isAbandoned;

    public bool IsPending => _record is not null;

    public void Hold(NodeRecord record) => _record = record;

    /// <summary>The join is being undone: state that arrives late must not complete it.</summary>
    public void Abandon() => _isAbandoned = true;

    /// <summary>A sync that brought no epoch was with another joiner, and does not count.</summary>
    public void Advance(bool isSynced)
    {
        if (_record is { } record && !_isAbandoned && isSynced && context.Epochs.Current is not null)
        {
            _record = null;
            context.Journal.Put(RecordKey.Node, record.Encode());
        }
    }
}
