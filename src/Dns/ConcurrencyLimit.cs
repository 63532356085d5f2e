namespace MeshNet.Dns;

/// <summary>A thread-safe, non-blocking limit on concurrent operations.</summary>
/// <param name="within">A parent limit; each slot taken here also takes one there.</param>
public sealed class ConcurrencyLimit(int max, ConcurrencyLimit? within = null)
{
    private int _taken;

    /// <summary>False if no slot is free. Otherwise the caller must call <see cref="Leave"/>.</summary>
    public bool TryEnter()
    {
        if (Interlocked.Increment(ref _taken) <= max && within?.TryEnter() != false)
        {
            return true;
        }

        Interlocked.Decrement(ref _taken);
        return false;
    }

    public void Leave()
    {
        within?.Leave();
        Interlocked.Decrement(ref _taken);
    }
}
