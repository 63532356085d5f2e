using System.Security.Cryptography;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// Chooses the secret behind WireGuard's preshared key for each peer. A host whose daemon is down cannot change its
/// end, so the secret must not follow the mesh's key (I3, docs/internals/design/keys.md).
/// </summary>
internal sealed class TunnelSecrets(MeshContext context, KeyState keys, KeyMembers members, KeyHolders holders)
{
    private readonly Dictionary<NodeId, ClusterSecret> _pairSecrets = [];

    private ImmutableSortedDictionary<NodeId, ClusterSecret> _current =
        ImmutableSortedDictionary<NodeId, ClusterSecret>.Empty;

    private bool _isStale = true;

    /// <summary>The secrets of the peers that have a WireGuard device. The same instance until one changes.</summary>
    public ImmutableSortedDictionary<NodeId, ClusterSecret> Current
    {
        get
        {
            if (_isStale)
            {
                Refresh();
            }

            return _current;
        }
    }

    /// <summary>A key, or a host's key or tunnel record has changed.</summary>
    public void Invalidate() => _isStale = true;

    private void Refresh()
    {
        _isStale = false;
        NodeId[] peers =
        [
            .. context.Table.Tunnels.Where(host => host.Key != context.Self && host.Value.Key is not null)
                .Select(host => host.Key),
        ];
        foreach (NodeId gone in _current.Keys.Except(peers))
        {
            _current = _current.Remove(gone);
            _pairSecrets.Remove(gone);
        }

        foreach (NodeId peer in peers)
        {
            _current = _current.SetItem(peer, Choose(peer));
        }
    }

    /// <summary>The tunnel of a peer that is shut out, or not known yet, works only if it has the mesh's key.</summary>
    private ClusterSecret Choose(NodeId peer) =>
        !holders.IsShutOut(peer) && members.Record(peer) is not null && members.Known.Of(peer) is { } publicKey
            ? PairSecret(peer, publicKey)
            : keys.Secret;

    private ClusterSecret PairSecret(NodeId peer, PublicKey publicKey)
    {
        if (!_pairSecrets.TryGetValue(peer, out ClusterSecret? secret))
        {
            secret = new(HMACSHA256.HashData(keys.Pair.AgreeWith(publicKey), "meshnet pair secret 1"u8));
            _pairSecrets[peer] = secret;
        }

        return secret;
    }
}
