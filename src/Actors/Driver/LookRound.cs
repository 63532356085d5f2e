namespace MeshNet.Actors.Driver;

/// <summary>
/// The periodic looks at a host's overlays, one after the other. A hundred at once would take all the threads that may block, and with them the one on
/// which this host answers others that ask for addresses.
/// </summary>
/// <param name="look">Has a network looked at; false for one that is gone.</param>
internal sealed class LookRound(Func<NetworkId, bool> look)
{
    private readonly Queue<NetworkId> _due = [];
    private NetworkId? _awaited;

    /// <summary>Those that the last round has not reached come first, and the one that held it up is not waited for any more.</summary>
    public void Begin(IEnumerable<NetworkId> networks)
    {
        foreach (NetworkId network in networks.Except(_due).ToArray())
        {
            _due.Enqueue(network);
        }

        Next();
    }

    /// <summary>A network's actor has done a step, or has ended.</summary>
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
            _awaited = look(network) ? network : null;
        }
    }
}
