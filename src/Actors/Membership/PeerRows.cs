using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using MeshNet.Protocol.Membership;

namespace MeshNet.Actors.Membership;

/// <summary>To the store's owner: persist these rows. They only help after a power cut, so the sender does not wait.</summary>
public sealed record RememberPeers(IReadOnlyCollection<StoreWrite> Rows);

/// <summary>To membership, from the store's owner, which may have lost rows: resend all. Reply: <see cref="RememberPeers"/>.</summary>
public sealed record RecallPeers;

/// <summary>The members as store rows: those read at the start, and each member's newest row since.</summary>
internal sealed class PeerRows
{
    private SharedDictionary<UInt128, StoreWrite> _rows = new(row => new WireReader(row.Key).UInt128());

    public RememberPeers All => new([.. _rows.Values]);

    /// <param name="skipped">Called with the reason for each unreadable row. Gossip about that member later replaces the row.</param>
    public static IReadOnlyList<RememberedPeer> Read(IDurableStore store, Action<string> skipped)
    {
        List<RememberedPeer> peers = [];
        foreach ((byte[] key, byte[] value) in store.Read(RememberedPeer.Bucket))
        {
            try
            {
                peers.Add(RememberedPeer.FromRow(key, value));
            }
            catch (WireFormatException damage)
            {
                skipped(damage.Message);
            }
        }

        return peers;
    }

    public void Add(StoreWrite row) => _rows = _rows.Put(row);
}
