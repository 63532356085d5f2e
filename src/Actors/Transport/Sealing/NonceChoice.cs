namespace MeshNet.Actors.Transport.Sealing;

/// <summary>Enables synthetic nonces while every host in the mesh runs a version that supports them.</summary>
internal sealed class NonceChoice
{
    /// <summary>Packets from a host that joins with, or downgrades to, an earlier version arrive before its node record.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private ImmutableSortedDictionary<NodeId, NodeRecord>? _hosts;
    private bool _allOpenThem;
    private TimeSpan _notBefore;

    public bool IsSynthetic(TimeSpan now) => _allOpenThem && now >= _notBefore;

    public void Follow(MeshView view)
    {
        if (!ReferenceEquals(_hosts, view.Nodes))
        {
            _hosts = view.Nodes;

            // A joiner knows nothing of the others yet.
            _allOpenThem = _hosts.Count > 1 && _hosts.ContainsKey(view.Self) && _hosts.Values.All(host => host.Revision >= ProtocolRevision.SyntheticNonces);
        }
    }

    public void Heard(OpenedPacket opened, TimeSpan now) => _notBefore = opened.Highest < PacketHeader.FirstCounter ? now + Grace : _notBefore;
}
