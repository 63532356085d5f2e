namespace MeshNet.Protocol.Membership;

/// <summary>All members, this node included, with the indexes that the rest of membership asks for. Holds no rules.</summary>
internal sealed class MemberTable
{
    private static readonly Comparer<Member> ById = Comparer<Member>.Create((left, right) => left.Id.CompareTo(right.Id));

    private readonly SortedDictionary<NodeId, MemberEntry> _entries = [];
    private readonly SortedSet<NodeId> _removed = [];
    // Looked up only, never iterated, so its order cannot matter.
    private readonly Dictionary<IPEndPoint, SortedSet<NodeId>> _atAddress = [];
    private readonly List<Member> _reachable = [];
    private readonly List<Member> _lost = [];

    public MemberTable(Member self)
    {
        Self = self;
        View = new MembershipView(self.Id, ImmutableSortedDictionary<NodeId, Member>.Empty);
        Put(self, remembered: false, TimeSpan.Zero);
    }

    public Member Self { get; private set; }

    public MembershipView View { get; private set; }

    /// <summary>Equal tables have equal hashes: see <see cref="TableHash"/>.</summary>
    public ulong Hash { get; private set; }

    public TimeSpan ChangedAt { get; private set; }

    public int Count => _entries.Count;

    public IEnumerable<MemberEntry> Entries => _entries.Values;

    /// <summary>Alive or suspect members other than this node, sorted by id. Like <see cref="Lost"/>, it changes in place.</summary>
    public IReadOnlyList<Member> Reachable => _reachable;

    /// <summary>Members that are dead or not yet contacted, sorted by id.</summary>
    public IReadOnlyList<Member> Lost => _lost;

    /// <summary>The size that timeouts and retransmissions are computed from.</summary>
    public int ReachableCount => Reachable.Count + 1;

    /// <summary>There is another member that has not left.</summary>
    public bool KnowsOthers => Reachable.Count + Lost.Count > 0;

    public bool TryGet(NodeId id, out MemberEntry entry) => _entries.TryGetValue(id, out entry!);

    public bool IsReachable(NodeId id) => TryGet(id, out MemberEntry entry) && entry.IsReachable;

    public bool IsRemoved(NodeId id) => _removed.Contains(id);

    public void Put(Member member, bool remembered, TimeSpan now)
    {
        if (_entries.TryGetValue(member.Id, out MemberEntry? former))
        {
            Hash -= TableHash.Of(former.Member);
            if (!former.Member.Address.Equals(member.Address) || member.IsOutboundOnly)
            {
                ReleaseAddress(former.Member);
                View = View with { Displaced = View.Displaced.Remove(member.Id) };
            }
        }

        MemberEntry entry = new(member, remembered);
        _entries[member.Id] = entry;
        if (!_atAddress.TryGetValue(member.Address, out SortedSet<NodeId>? ids))
        {
            _atAddress[member.Address] = ids = [];
        }

        ids.Add(member.Id);
        Hash += TableHash.Of(member);
        if (member.Id == Self.Id)
        {
            Self = member;
        }
        else
        {
            Index(_reachable, member, entry.IsReachable);
            Index(_lost, member, entry.IsLost);
        }

        View = View with { Members = View.Members.SetItem(member.Id, member) };
        ChangedAt = now;
    }

    /// <summary>Updates the view's fields other than its members.</summary>
    public void Annotate(Func<MembershipView, MembershipView> change) => View = change(View);

    /// <summary>Removes a member permanently.</summary>
    public void Remove(NodeId id, TimeSpan now)
    {
        _removed.Add(id);
        if (_entries.Remove(id, out MemberEntry? former))
        {
            Hash -= TableHash.Of(former.Member);
            ReleaseAddress(former.Member);
            View = View with { Members = View.Members.Remove(id), Displaced = View.Displaced.Remove(id) };
            Index(_reachable, former.Member, belongs: false);
            Index(_lost, former.Member, belongs: false);
            ChangedAt = now;
        }
    }

    /// <summary>True when the table has another member at the same address that is not known to have lost it.</summary>
    public bool IsContested(Member holder) => !holder.IsOutboundOnly && (View.Displaced.Contains(holder.Id) || RivalsOf(holder).Any());

    /// <summary>The holder has proved that it answers at its address: every other member listed there is displaced.</summary>
    /// <returns>The newly displaced.</returns>
    public List<Member> Displace(Member holder, TimeSpan now)
    {
        List<Member> displaced = [.. RivalsOf(holder)];
        View = View with { Displaced = View.Displaced.Remove(holder.Id).Union(displaced.ConvertAll(member => member.Id)) };
        ChangedAt = now;
        return displaced;
    }

    /// <summary>A member behind NAT is none: different sites use the same private addresses.</summary>
    private IEnumerable<Member> RivalsOf(Member holder) =>
        _atAddress[holder.Address].Where(id => id != holder.Id && !View.Displaced.Contains(id)).Select(id => _entries[id].Member).Where(member => !member.IsOutboundOnly);

    private void ReleaseAddress(Member member)
    {
        SortedSet<NodeId> ids = _atAddress[member.Address];
        ids.Remove(member.Id);
        if (ids.Count == 0)
        {
            _atAddress.Remove(member.Address);
        }
    }

    private static void Index(List<Member> sorted, Member member, bool belongs)
    {
        int place = sorted.BinarySearch(member, ById);
        if (place >= 0 && belongs)
        {
            sorted[place] = member;
        }
        else if (place >= 0)
        {
            sorted.RemoveAt(place);
        }
        else if (belongs)
        {
            sorted.Insert(~place, member);
        }
    }
}

/// <summary>One row of the member table. <paramref name="Remembered"/>: known only from a disk, with no update since this node started.</summary>
internal sealed record MemberEntry(Member Member, bool Remembered)
{
    public NodeId Id => Member.Id;

    public bool IsReachable => Member.Status is MemberStatus.Alive or MemberStatus.Suspect;

    /// <summary>Dead without having left, so worth retrying.</summary>
    public bool IsLost => Member.Status == MemberStatus.Dead;

    public MemberClaim ToClaim(NodeId accuser = default) => new(Member, accuser, Remembered);
}
