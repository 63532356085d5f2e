namespace MeshNet.Node.Dns;

/// <summary>A bound on how much goes on at once, for any thread.</summary>
/// <param name="within">A wider bound, of which each place here takes one too.</param>
internal sealed class ConcurrencyLimit(int max, ConcurrencyLimit? within = null)
{
    private int _taken;

    /// <summary>False: all are taken. Otherwise <see cref="Leave"/> must follow.</summary>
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
