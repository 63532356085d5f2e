using MeshNet.Protocol;

namespace MeshNet.Actors.Gossip;

/// <summary>Tracks whether the store is writable. After a failure it is probed, so that the status shows the recovery.</summary>
public sealed class StoreHealth
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private static readonly byte[] ProbeKey = "probe"u8.ToArray();

    /// <summary>Written and deleted in one commit, which tests the disk and leaves nothing behind.</summary>
    private static readonly StoreWrite[] Probe = [new("probe", ProbeKey, [1]), new("probe", ProbeKey, null)];

    private TimeSpan _nextProbe;

    /// <summary>Why the store is not writable, or null.</summary>
    public string? Error { get; private set; }

    public void Refused(StoreException error, TimeSpan now)
    {
        Error = error.Message;
        _nextProbe = now + ProbeInterval;
    }

    public void Accepted() => Error = null;

    /// <returns>True if the store has just recovered.</returns>
    public bool TryAgain(IDurableStore store, TimeSpan now)
    {
        if (Error is null || now < _nextProbe)
        {
            return false;
        }

        try
        {
            store.Commit(Probe);
            Accepted();
            return true;
        }
        catch (StoreException error)
        {
            Refused(error, now);
            return false;
        }
    }
}
