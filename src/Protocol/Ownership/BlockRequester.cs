using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Ownership;

/// <summary>Gets blocks from other owners, one request per space at a time; exhaustion names who was not reached (R5).</summary>
public sealed class BlockRequester
{
    private readonly MeshSettings _settings;
    private readonly BlockLedger _ledger;
    private readonly OwnerMap _owners;
    private readonly ReplicaSet _replicas;
    private readonly Outbox _outbox;
    private readonly Func<NodeId, string> _nameOf;
    private readonly SortedDictionary<SpaceId, LinkedList<Want>> _waiting = [];
    private readonly SortedDictionary<SpaceId, Ask> _asks = [];
    private ulong _lastAskId;

    public BlockRequester(
        MeshSettings settings,
        uint epoch,
        TimeSpan now,
        BlockLedger ledger,
        OwnerMap owners,
        ReplicaSet replicas,
        Outbox outbox,
        Func<NodeId, string> nameOf)
    {
        _settings = settings;
        _ledger = ledger;
        _owners = owners;
        _replicas = replicas;
        _outbox = outbox;
        _nameOf = nameOf;
        // Must differ from the ids of earlier starts, and of an earlier state machine in this start.
        _lastAskId = ((ulong)epoch << 40) + (ulong)now.TotalMilliseconds;
    }

    public IReadOnlyList<NodeId> Peers { get; set; } = [];

    public bool IsSeeking(SpaceId space) => _waiting.ContainsKey(space);

    /// <summary>Gets the wanted block, or one of the length; then calls <paramref name="done"/> with null, or with why not.</summary>
    /// <param name="hasRecentlyReleased">For a single address: whether we have a recently released one. If so, peers are not asked for theirs, and the timeout is short.</param>
    /// <param name="within">The ranges that the block must be in, in order of preference.</param>
    public void Acquire(
        SpaceId space, Block? wanted, byte prefixLength, TimeSpan now, Action<string?> done, Func<bool>? hasRecentlyReleased = null, ImmutableArray<Block> within = default)
    {
        if (!_waiting.TryGetValue(space, out LinkedList<Want>? queue))
        {
            _waiting[space] = queue = [];
        }

        TimeSpan timeout = hasRecentlyReleased?.Invoke() == true ? 2 * _settings.AskTimeout : _settings.RequestTimeout;
        queue.AddLast(new Want(wanted, prefixLength, now + timeout, done, hasRecentlyReleased, within.IsDefault ? [] : within));
        Proceed(space, now);
    }

    /// <summary>The donor's refusal; a grant comes as a record of its log instead.</summary>
    public void Receive(NodeId from, BlockAnswer answer, TimeSpan now)
    {
        if (!answer.Granted && _asks.TryGetValue(answer.Space, out Ask? ask) && ask.Donor == from && ask.Id == answer.AskId)
        {
            _asks.Remove(answer.Space);
            ask.Want.Refusals.Add(answer.Refusal);
            Proceed(answer.Space, now);
        }
    }

    /// <summary>A grant in this space has become ours.</summary>
    public void Granted(GrantRecord grant, TimeSpan now)
    {
        if (_asks.TryGetValue(grant.Space, out Ask? ask) && ask.Id == grant.AskId)
        {
            ask.Want.Asked.Remove(ask.Donor);
            _asks.Remove(grant.Space);
        }

        Proceed(grant.Space, now);
    }

    public void Tick(TimeSpan now)
    {
        foreach (SpaceId space in _waiting.Keys.ToArray())
        {
            if (_asks.TryGetValue(space, out Ask? ask) && now >= ask.Due)
            {
                if (ask.Repeated || !Peers.Contains(ask.Donor))
                {
                    ask.Want.Silent.Add(ask.Donor);
                    _asks.Remove(space);
                }
                else
                {
                    SendAsk(space, ask with { Due = now + _settings.AskTimeout, Repeated = true });
                }
            }

            Proceed(space, now);
        }
    }

    private void Proceed(SpaceId space, TimeSpan now)
    {
        while (_waiting.TryGetValue(space, out LinkedList<Want>? queue) && queue.First is { Value: Want want })
        {
            if (IsSatisfied(space, want))
            {
                Finish(space, queue, want, null);
            }
            else if (now >= want.Deadline || (!_asks.ContainsKey(space) && !AskNext(space, want, now)))
            {
                Finish(space, queue, want, Reason(space, want));
            }
            else
            {
                return;
            }
        }
    }

    private void Finish(SpaceId space, LinkedList<Want> queue, Want want, string? reason)
    {
        queue.Remove(want);
        if (queue.Count == 0)
        {
            _waiting.Remove(space);
        }

        if (_asks.TryGetValue(space, out Ask? ask) && ask.Want == want)
        {
            _asks.Remove(space);
        }

        want.Done(reason);
    }

    private bool IsSatisfied(SpaceId space, Want want)
    {
        FreeSpace free = _ledger.Space(space);
        return want.Wanted is { } block ? free.IsFree(block)
            : want.Within.IsEmpty ? free.FindFree(want.PrefixLength) is not null
            : want.Within.Any(within => free.FindFree(want.PrefixLength, within: within) is not null);
    }

    /// <summary>Asks the next owner that may have what is wanted; false when there is none left.</summary>
    private bool AskNext(SpaceId space, Want want, TimeSpan now)
    {
        if (want.Wanted is not null && want.Refusals.Count > 0)
        {
            return false;
        }

        foreach (NodeId donor in Donors(space, want))
        {
            if (Peers.Contains(donor) && want.Asked.Add(donor))
            {
                SendAsk(space, new Ask(++_lastAskId, donor, want, now + _settings.AskTimeout, Repeated: false));
                return true;
            }
        }

        if (want.RecentlyReleased || want.HasRecentlyReleased is not { } hasRecentlyReleased || hasRecentlyReleased())
        {
            return false;
        }

        // No peer has a free address and none was recently released here: ask again, for their recently released ones.
        want.RecentlyReleased = true;
        want.Asked.IntersectWith(want.Silent);
        return AskNext(space, want, now);
    }

    private IEnumerable<NodeId> Donors(SpaceId space, Want want)
    {
        IEnumerable<NodeId> owners = want.Wanted is { } block
            ? _owners.Claims(space).Where(claim => claim.Block.Overlaps(block)).Select(claim => claim.Owner).Distinct()
            : _owners.OwnersBySize(space);
        return owners.Where(owner => owner != _replicas.Own.Owner);
    }

    private void SendAsk(SpaceId space, Ask ask)
    {
        _asks[space] = ask;
        Block? wanted = ask.Want.Wanted is { } block ? PartOwnedBy(space, ask.Donor, block) : null;
        LogVersion known = _replicas.Watermark(ask.Donor);
        _outbox.Send(ask.Donor, new BlockAsk(space, ask.Id, wanted, ask.Want.PrefixLength, known, ask.Want.RecentlyReleased) { Within = ask.Want.Within });
    }

    /// <summary>A wanted block may have several owners: each is asked for its part.</summary>
    private Block PartOwnedBy(SpaceId space, NodeId donor, Block wanted)
    {
        foreach ((Block block, NodeId owner, _) in _owners.Claims(space))
        {
            if (owner == donor && block.Overlaps(wanted))
            {
                return block.Contains(wanted) ? wanted : block;
            }
        }

        return wanted;
    }

    private string Reason(SpaceId space, Want want)
    {
        if (want.Wanted is not null && want.Refusals.Count > 0)
        {
            return want.Refusals[0];
        }

        string[] unreachable =
        [
            .. Donors(space, want).Where(donor => !Peers.Contains(donor) || want.Silent.Contains(donor)).Select(_nameOf),
        ];
        string what = want.Wanted is { } block ? Text(block) : "a free one";
        string who = unreachable.Length > 0
            ? $"{string.Join(", ", unreachable)} may have {what} but cannot be reached "
                + "(if it is gone for good or was re-imaged, find its id with 'meshnet node ls' and use 'meshnet node rm')"
            : "every owner was asked and has none";
        return want.Wanted is not null && unreachable.Length == 0 ? $"no host is known to own {what}" : who;
    }

    private static string Text(Block block) => block.PrefixLength == 32 ? Ipv4.ToText(block.Start) : block.ToString();

    /// <summary>One waiting request.</summary>
    private sealed record Want(Block? Wanted, byte PrefixLength, TimeSpan Deadline, Action<string?> Done, Func<bool>? HasRecentlyReleased, ImmutableArray<Block> Within)
    {
        /// <summary>The second round, for recently released addresses, has begun.</summary>
        public bool RecentlyReleased { get; set; }

        public SortedSet<NodeId> Asked { get; } = [];

        public SortedSet<NodeId> Silent { get; } = [];

        public List<string> Refusals { get; } = [];
    }

    private sealed record Ask(ulong Id, NodeId Donor, Want Want, TimeSpan Due, bool Repeated);
}
