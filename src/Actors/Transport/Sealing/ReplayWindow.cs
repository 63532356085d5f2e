using System.Runtime.InteropServices;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>
/// A sliding anti-replay window over one sender's newest <see cref="Size"/> counters (RFC 4303, section 3.4.3). A sender uses one counter for all receivers, so the
/// window must span all that it sends while a datagram is reordered. Each receiver sees only its share of them, which takes less room as a list than as a bitmap.
/// </summary>
public sealed class ReplayWindow
{
    /// <summary>At 100,000 packets a second it spans 80 ms.</summary>
    public const int Size = 8192;

    /// <summary>The low 16 bits of each accepted counter in the window, from the oldest to <see cref="Highest"/>.</summary>
    private readonly List<ushort> _seen = [];

    public ulong Highest { get; private set; }

    /// <summary>True if the counter is new and not older than the window. Read-only, because the packet is not authenticated yet.</summary>
    public bool MayAccept(ulong counter) => counter > Highest || (Highest - counter < Size && Find(counter) < 0);

    /// <summary>Records the counter of an authenticated packet, which <see cref="MayAccept"/> has allowed.</summary>
    public void Accept(ulong counter)
    {
        if (counter > Highest && counter >= Size)
        {
            int newestOutside = Find(counter - Size);
            _seen.RemoveRange(0, newestOutside < 0 ? ~newestOutside : newestOutside + 1);
        }

        Highest = Math.Max(Highest, counter);
        _seen.Insert(~Find(counter), (ushort)counter);
    }

    private int Find(ulong counter) => CollectionsMarshal.AsSpan(_seen).BinarySearch(new Sought(counter, Highest));

    private readonly struct Sought(ulong counter, ulong highest) : IComparable<ushort>
    {
        public int CompareTo(ushort other) => counter.CompareTo(highest - (ushort)(highest - other));
    }
}
