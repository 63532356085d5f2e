namespace MeshNet.Actors.Driver;

/// <summary>
/// Runs the periodic resync of a host's overlays one at a time. A hundred at once would exhaust the blocking threads, including the one that serves other hosts' address
/// requests.
/// </summary>
/// <param name="resync">Starts a network's resync; false if the network is gone.</param>
internal sealed class ResyncQueue(Func<NetworkId, bool> resync)
{
    private readonly Queue<NetworkId> _due = [];
    private NetworkId? _awaited;

    /// <summary>Networks that the last round did not reach go first, and the one that stalled it is no longer awaited.</summary>
    public void Begin(IEnumerable<NetworkId> networks)
    {
        foreach (NetworkId network in networks.Except(_due).ToArray())
        {
            _due.Enqueue(network);
        }

        Next();
    }

    /// <summary>A network's actor has finished a step or stopped.</summary>
    public void Heard(NetworkId network)
    {
        if (network == _awaited)
        {
            Next();
        }
    }

    private void Next()
    {
        _awaited = null;
        while (_awaited is null && _due.TryDequeue(out NetworkId network))
        {
            _awaited = resync(network) ? network : null;
        }
    }
}
