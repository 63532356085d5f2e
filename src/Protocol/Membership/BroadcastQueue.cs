namespace MeshNet.Protocol.Membership;

/// <summary>Updates waiting to be gossiped, the newest per member. Least transmitted goes first, then newest; an update is dropped at its retransmit limit.</summary>
internal sealed class BroadcastQueue(SwimOptions options)
{
    /// <summary>Ends the search for an update that fits the last bytes, which would otherwise read the whole queue for most datagrams.</summary>
    private const int SkippedMax = 4;

    /// <summary>How many newer updates one is sorted behind. This bounds the cost of each transmission, and the order of a longer queue matters little.</summary>
    private const int SortedMax = SmallMesh.MembersMax;

    /// <summary>More updates than this are a flood, which takes seconds for each transmission of all.</summary>
    private const int FloodAbove = 256;

    private readonly Dictionary<NodeId, LinkedListNode<Update>> _updates = [];

    /// <summary>The index is the number of transmissions.</summary>
    private readonly List<LinkedList<Update>> _bySent = [];
    private readonly List<LinkedListNode<Update>> _taken = [];
    private ulong _sequence;

    public int Count => _updates.Count;

    /// <summary>How often the least transmitted update has been sent; null without one.</summary>
    public int? LeastSent => Count == 0 ? null : _bySent.FindIndex(updates => updates.Count > 0);

    /// <summary>Updates dropped early because the queue was full.</summary>
    public long Overflowed { get; private set; }

    public void Add(MemberClaim claim)
    {
        Remove(claim.Member.Id);
        if (_updates.Count >= options.NewsQueueMax)
        {
            Remove(_bySent.FindLast(updates => updates.Count > 0)!.Last!.Value.Claim.Member.Id);
            Overflowed++;
        }

        Insert(_updates[claim.Member.Id] = new(new Update(claim, claim.WireLength, 0, ++_sequence)));
    }

    public void Remove(NodeId id)
    {
        if (_updates.Remove(id, out LinkedListNode<Update>? update))
        {
            update.List?.Remove(update);
        }
    }

    /// <summary>Takes the updates that fit into this many bytes, for this many receivers, in a mesh of this size.</summary>
    public List<MemberClaim> Take(int bytes, int receivers, int members)
    {
        Unlink(bytes);
        List<MemberClaim> claims = _taken.ConvertAll(update => update.Value.Claim);
        int limit = TransmitLimit(members);
        for (int i = _taken.Count - 1; i >= 0; i--)
        {
            LinkedListNode<Update> update = _taken[i];
            update.Value = update.Value with { Sent = update.Value.Sent + receivers };
            if (update.Value.Sent < limit)
            {
                Insert(update);
            }
            else
            {
                Remove(update.Value.Claim.Member.Id);
            }
        }

        _taken.Clear();
        return claims;
    }

    /// <summary>In a flood, a few transmissions reach nearly all members, and table sync reaches the rest sooner than further ones would.</summary>
    public int TransmitLimit(int members) => options.RetransmitMultiplier * (Count > FloodAbove ? 1 : (int)Math.Ceiling(Math.Log10(members + 1)));

    /// <summary>Moves the first updates that fit from their lists to <see cref="_taken"/>.</summary>
    private void Unlink(int bytes)
    {
        int skipped = 0;
        foreach (LinkedList<Update> updates in _bySent)
        {
            for (LinkedListNode<Update>? next = updates.First; next is { } update && bytes >= MemberClaim.WireBytesMin && skipped < SkippedMax;)
            {
                next = update.Next;
                if (update.Value.Bytes <= bytes)
                {
                    updates.Remove(update);
                    _taken.Add(update);
                    bytes -= update.Value.Bytes;
                }
                else
                {
                    skipped++;
                }
            }
        }
    }

    private void Insert(LinkedListNode<Update> update)
    {
        while (_bySent.Count <= update.Value.Sent)
        {
            _bySent.Add([]);
        }

        LinkedList<Update> updates = _bySent[update.Value.Sent];
        LinkedListNode<Update>? next = updates.First;
        for (int passed = 0; passed < SortedMax && next?.Value.Sequence > update.Value.Sequence; passed++)
        {
            next = next.Next;
        }

        if (next is null)
        {
            updates.AddLast(update);
        }
        else
        {
            updates.AddBefore(next, update);
        }
    }

    private readonly record struct Update(MemberClaim Claim, int Bytes, int Sent, ulong Sequence);
}
