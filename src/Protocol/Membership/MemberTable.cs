using System.Runtime.InteropServices;

namespace MeshNet.Protocol.Membership;

/// <summary>All members, this node included, with the indexes that the rest of membership asks for. Holds no rules.</summary>
internal sealed class MemberTable
{
    // Looked up only, never iterated, so their order cannot matter.
    private readonly Dictionary<NodeId, MemberEntry> _entries = [];
    private readonly HashSet<NodeId> _removed = [];
    private readonly Dictionary<IPEndPoint, int> _openAtAddress = [];

    private readonly List<Member> _reachable = [];
    private readonly List<Member> _lost = [];
    private readonly List<Member> _outboundOnly = [];

    /// <summary>The rows that <see cref="Annotations"/> does not have yet, oldest first.</summary>
    private readonly List<Member> _changed = [];

    public MemberTable(Member self)
    {
        Self = self;
        Annotations = new MembershipView(self.Id, ImmutableSortedDictionary<NodeId, Member>.Empty);
        Put(self, remembered: false, TimeSpan.Zero);
    }

    public Member Self { get; private set; }

    /// <summary>Built when it is asked for, so that many changes share one copy.</summary>
    public MembershipView View
    {
        get
        {
            UpdateView();
            return Annotations;
        }
    }

    /// <summary>The view for its fields other than the members, which may be out of date here.</summary>
    public MembershipView Annotations { get; private set; }

    /// <summary>Equal tables have equal hashes: see <see cref="TableHash"/>.</summary>
    public ulong Hash { get; private set; }

    public TimeSpan ChangedAt { get; private set; }

    public int Count => _entries.Count;

    public IEnumerable<MemberEntry> Entries => View.Members.Keys.Select(id => _entries[id]);

    /// <summary>Alive or suspect members other than this node, sorted by id. Like <see cref="Lost"/>, it changes in place.</summary>
    public IReadOnlyList<Member> Reachable => _reachable;

    /// <summary>Members that are dead or not yet contacted, sorted by id.</summary>
    public IReadOnlyList<Member> Lost => _lost;

    /// <summary>Those of <see cref="Reachable"/> that are not open.</summary>
    public IReadOnlyList<Member> OutboundOnly => _outboundOnly;

    /// <summary>The size that timeouts and retransmissions are computed from.</summary>
    public int ReachableCount => Reachable.Count + 1;

    /// <summary>There is another member that has not left.</summary>
    public bool KnowsOthers => Reachable.Count + Lost.Count > 0;

    public bool TryGet(NodeId id, out MemberEntry entry) => _entries.TryGetValue(id, out entry);

    public Member? Find(NodeId id) => TryGet(id, out MemberEntry entry) ? entry.Member : null;

    /// <inheritdoc cref="Member.IsWatched"/>
    public bool IsWatched(Member member) => member.IsOutboundOnly && member.IsWatched(Find);

    public bool IsRemoved(NodeId id) => _removed.Contains(id);

    /// <summary>Nothing has changed since this view was taken.</summary>
    public bool IsCurrent(MembershipView view) => _changed.Count == 0 && ReferenceEquals(view, Annotations);

    public void Put(Member member, bool remembered, TimeSpan now)
    {
        MemberEntry entry = new(member, remembered);
        if (_entries.TryGetValue(member.Id, out MemberEntry former))
        {
            Hash -= TableHash.Of(former.Member);
            CountAddress(former.Member, -1);
            if (!former.Member.Address.Equals(member.Address) || member.IsOutboundOnly)
            {
                Annotations = Annotations with { Displaced = Annotations.Displaced.Remove(member.Id) };
            }
        }

        _entries[member.Id] = entry;
        CountAddress(member, 1);
        Hash += TableHash.Of(member);
        if (member.Id == Self.Id)
        {
            Self = member;
        }
        else
        {
            Index(_reachable, member, entry.IsReachable);
            Index(_lost, member, entry.IsLost);
            Index(_outboundOnly, member, entry.IsReachable && member.IsOutboundOnly);
        }

        _changed.Add(member);
        ChangedAt = now;
    }

    /// <summary>Updates the view's fields other than its members.</summary>
    public void Annotate(Func<MembershipView, MembershipView> change) => Annotations = change(Annotations);

    /// <summary>Removes a member permanently.</summary>
    public void Remove(NodeId id, TimeSpan now)
    {
        _removed.Add(id);
        if (_entries.Remove(id, out MemberEntry former))
        {
            Hash -= TableHash.Of(former.Member);
            CountAddress(former.Member, -1);
            Annotations = View with { Members = View.Members.Remove(id), Displaced = View.Displaced.Remove(id) };
            Index(_reachable, former.Member, belongs: false);
            Index(_lost, former.Member, belongs: false);
            Index(_outboundOnly, former.Member, belongs: false);
            ChangedAt = now;
        }
    }

    /// <summary>True when the table has another member at the same address that is not known to have lost it.</summary>
    public bool IsContested(Member holder) => !holder.IsOutboundOnly && (Annotations.Displaced.Contains(holder.Id) || RivalsOf(holder).Length > 0);

    /// <summary>The holder has proved that it answers at its address: every other member listed there is displaced.</summary>
    /// <returns>The newly displaced.</returns>
    public Member[] Displace(Member holder, TimeSpan now)
    {
        Member[] displaced = RivalsOf(holder);
        Annotations = Annotations with { Displaced = Annotations.Displaced.Remove(holder.Id).Union(displaced.Select(member => member.Id)) };
        ChangedAt = now;
        return displaced;
    }

    /// <summary>Of a holder that is not behind NAT. A member behind NAT is no rival: different sites use the same private addresses.</summary>
    private Member[] RivalsOf(Member holder) => _openAtAddress[holder.Address] == 1 ? [] : FindRivals(holder);

    private Member[] FindRivals(Member holder) =>
        [.. View.Members.Values.Where(member => member.Address.Equals(holder.Address) && member.Id != holder.Id && !member.IsOutboundOnly && !View.Displaced.Contains(member.Id))];

    private void CountAddress(Member member, int change)
    {
        if (!member.IsOutboundOnly && (_openAtAddress[member.Address] = _openAtAddress.GetValueOrDefault(member.Address) + change) == 0)
        {
            _openAtAddress.Remove(member.Address);
        }
    }

    private void UpdateView()
    {
        if (_changed.Count == 0)
        {
            return;
        }

        ImmutableSortedDictionary<NodeId, Member>.Builder members = Annotations.Members.ToBuilder();
        foreach (Member member in _changed)
        {
            members[member.Id] = member;
        }

        _changed.Clear();
        Annotations = Annotations with { Members = members.ToImmutable() };
    }

    private static void Index(List<Member> sorted, Member member, bool belongs)
    {
        int place = CollectionsMarshal.AsSpan(sorted).BinarySearch(new ById(member.Id));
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

    private readonly struct ById(NodeId id) : IComparable<Member>
    {
        public int CompareTo(Member? other) => id.CompareTo(other!.Id);
    }
}

/// <summary>One row of the member table. <paramref name="Remembered"/>: known only from a disk, with no update since this node started.</summary>
internal readonly record struct MemberEntry(Member Member, bool Remembered)
{
    public NodeId Id => Member.Id;

    public bool IsReachable => Member.Status is MemberStatus.Alive or MemberStatus.Suspect;

    /// <summary>Dead without having left, so worth retrying.</summary>
    public bool IsLost => Member.Status == MemberStatus.Dead;

    public MemberClaim ToClaim(NodeId accuser = default) => new(Member, accuser, Remembered);
}
