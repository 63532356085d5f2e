namespace MeshNet.Actors.Transport.Sealing;

/// <summary>
/// A sliding anti-replay bitmap over one sender's newest <see cref="Size"/> counters (RFC 4303, section 3.4.3). A sender uses one counter for all receivers, so the
/// window must span all that it sends while a datagram is reordered.
/// </summary>
public sealed class ReplayWindow
{
    /// <summary>1 kB for each sender; at 100,000 packets a second it spans 80 ms.</summary>
    public const int Size = 8192;

    private readonly ulong[] _seen = new ulong[Size / 64];
    private ulong _highest;
    private bool _any;

    public ulong Highest => _highest;

    /// <summary>True if the counter is new and not older than the window. Read-only, because the packet is not authenticated yet.</summary>
    public bool MayAccept(ulong counter) =>
        !_any || counter > _highest || (_highest - counter < Size && !IsSet(counter));

    /// <summary>Records the counter of an authenticated packet.</summary>
    public void Accept(ulong counter)
    {
        if (!_any || counter > _highest)
        {
            Slide(counter);
        }

        _seen[Word(counter)] |= Bit(counter);
    }

    private void Slide(ulong counter)
    {
        if (!_any || counter - _highest >= Size)
        {
            Array.Clear(_seen);
        }
        else
        {
            for (ulong steps = counter - _highest; steps > 0; steps--)
            {
                ulong passed = _highest + steps;
                _seen[Word(passed)] &= ~Bit(passed);
            }
        }

        _highest = counter;
        _any = true;
    }

    private bool IsSet(ulong counter) => (_seen[Word(counter)] & Bit(counter)) != 0;

    private static int Word(ulong counter) => (int)(counter % Size / 64);

    private static ulong Bit(ulong counter) => 1UL << (int)(counter % 64);
}
