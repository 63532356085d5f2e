using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Ipam;

/// <summary>Addresses recently released on any host, as seen in endpoint deletions. Used only for reports, never for allocation.</summary>
public sealed class RecentReleases
{
    private const int ReleasesMax = 65_536;

    private readonly SortedDictionary<(NetworkId Network, uint Address), TimeSpan> _at = [];
    private readonly Queue<((NetworkId Network, uint Address) Released, TimeSpan At)> _order = new();

    /// <param name="memory">How long releases are retained.</param>
    public void Apply(RecordChange change, TimeSpan now, TimeSpan memory)
    {
        if (change.Key.Kind != RecordKind.Endpoint || change.Old is not { } old || change.New is not null)
        {
            return;
        }

        (NetworkId Network, uint Address) released = (change.Key.NetworkId, EndpointRecord.Decode(old).Address);
        _at[released] = now;
        _order.Enqueue((released, now));
        while (_order.Count > ReleasesMax || _order.Peek().At < now - memory)
        {
            ((NetworkId Network, uint Address) former, TimeSpan at) = _order.Dequeue();
            if (_at.TryGetValue(former, out TimeSpan last) && last == at)
            {
                _at.Remove(former);
            }
        }
    }

    /// <summary>The addresses of all networks that were released since a moment.</summary>
    public IEnumerable<(NetworkId Network, uint Address)> Since(TimeSpan moment) => _at.Where(pair => pair.Value > moment).Select(pair => pair.Key);

    /// <summary>The addresses of a network that were released since a moment.</summary>
    public IEnumerable<uint> Since(NetworkId network, TimeSpan moment) =>
        _at.Where(pair => pair.Key.Network == network && pair.Value > moment).Select(pair => pair.Key.Address);
}
