namespace MeshNet.Protocol.Membership;

/// <summary>Updates waiting to be gossiped, the newest per member. Least transmitted goes first, then newest; an update is dropped at its retransmit limit.</summary>
internal sealed class BroadcastQueue(SwimOptions options)
{
    /// <summary>Ends the search for an update that fits the last bytes, which would otherwise read the whole queue for most datagrams.</summary>
    private const int SkippedMax = 4;

    private readonly SortedDictionary<NodeId, Update> _updates = [];
    private readonly SortedSet<Update> _order = new(Comparer<Update>.Create(Compare));
    private ulong _sequence;

    public int Count => _updates.Count;

    /// <summary>How often the least transmitted update has been sent; null without one.</summary>
    public int? LeastSent => _order.Min?.Sent;

    /// <summary>Updates dropped early because the queue was full.</summary>
    public long Overflowed { get; private set; }

    public void Add(MemberClaim claim)
    {
        Remove(claim.Member.Id);
        if (_updates.Count >= options.NewsQueueMax)
        {
            Remove(_order.Max!.Claim.Member.Id);
            Overflowed++;
        }

        Insert(new Update(claim, claim.WireLength, 0, ++_sequence));
    }

    public void Remove(NodeId id)
    {
        if (_updates.Remove(id, out Update? update))
        {
            _order.Remove(update);
        }
    }

    /// <summary>Takes the updates that fit into this many bytes, for this many receivers, in a mesh of this size.</summary>
    public List<MemberClaim> Take(int bytes, int receivers, int members)
    {
        List<Update> taken = [];
        int skipped = 0;
        foreach (Update update in _order)
        {
            if (bytes < MemberClaim.WireBytesMin || skipped == SkippedMax)
            {
                break;
            }

            if (update.Bytes <= bytes)
            {
                taken.Add(update);
                bytes -= update.Bytes;
            }
            else
            {
                skipped++;
            }
        }

        int limit = TransmitLimit(members);
        foreach (Update update in taken)
        {
            Remove(update.Claim.Member.Id);
            if (update.Sent + receivers < limit)
            {
                Insert(update with { Sent = update.Sent + receivers });
            }
        }

        return taken.ConvertAll(update => update.Claim);
    }

    public int TransmitLimit(int members) => options.RetransmitMultiplier * (int)Math.Ceiling(Math.Log10(members + 1));

    private void Insert(Update update)
    {
        _updates[update.Claim.Member.Id] = update;
        _order.Add(update);
    }

    private static int Compare(Update left, Update right) =>
        left.Sent != right.Sent ? left.Sent.CompareTo(right.Sent) : right.Sequence.CompareTo(left.Sequence);

    private sealed record Update(MemberClaim Claim, int Bytes, int Sent, ulong Sequence);
}
