namespace MeshNet.Protocol.Membership;

/// <summary>
/// Probes an address to see which node is there when two claims conflict: one id at two addresses (a cloned machine, R9), or two ids at one address (a reinstalled
/// host, R22). Only a fresh ack counts, because an old datagram can be delayed or replayed.
/// </summary>
internal sealed class IdentityChallenges(SwimContext context, MembershipRules rules, Refutation self)
{
    private const int PendingMax = 64;

    private readonly SortedDictionary<uint, Challenge> _pending = [];
    private readonly SortedDictionary<NodeId, TimeSpan> _quietUntil = [];

    public TimeSpan? NextDue => _pending.Count == 0 ? null : _pending.Values.Min(challenge => challenge.ExpiresAt);

    /// <summary>Checks a message's sender and source address before it is handled.</summary>
    public void Notice(NodeId from, ulong startNonce, IPEndPoint source)
    {
        if (!context.Table.TryGet(from, out MemberEntry entry) || entry.Remembered)
        {
            return;
        }

        Member held = entry.Member;
        if (held.StartNonce != startNonce && !held.Address.Equals(source))
        {
            AskBoth(held, startNonce, source);
        }
        else if (held.StartNonce == startNonce && held.Address.Equals(source) && context.Table.IsContested(held))
        {
            AskHolder(held);
        }
    }

    /// <summary>Checks newly learnt addresses for conflicts with other members.</summary>
    public void NoticeAddresses()
    {
        foreach (NodeId id in context.FreshAddresses)
        {
            if (context.Table.TryGet(id, out MemberEntry entry)
                && entry.Member.Status == MemberStatus.Alive
                && context.Table.IsContested(entry.Member))
            {
                AskHolder(entry.Member);
            }
        }

        context.FreshAddresses.Clear();
    }

    /// <summary>Challenges a reported later start of this node at another address.</summary>
    public void NoticeDouble()
    {
        if (self.Double is { } address)
        {
            self.Double = null;
            AskBoth(context.Table.Self, startNonce: null, address);
        }
    }

    public void Answered(NodeId from, ulong startNonce, IPEndPoint source, uint sequence)
    {
        if (!_pending.TryGetValue(sequence, out Challenge? challenge) || challenge.Id != from || !challenge.Address.Equals(source))
        {
            return;
        }

        _pending.Remove(sequence);
        if (challenge.Conflict is not { } conflict)
        {
            SettleAddress(from);
        }
        else if (conflict.Answer(source, startNonce))
        {
            Report(from, conflict);
        }
    }

    public void Receive(IdentityConflict proof)
    {
        ulong nonce = context.Identity.StartNonce;
        if (proof.Id == context.Identity.Id && (proof.FirstNonce == nonce || proof.SecondNonce == nonce))
        {
            RaiseConflict(proof.Id, proof.FirstAddress, proof.SecondAddress);
        }
    }

    public void Advance()
    {
        if (_pending.Count == 0 && _quietUntil.Count == 0)
        {
            return;
        }

        foreach (uint sequence in _pending.Where(pair => pair.Value.ExpiresAt <= context.Now).Select(pair => pair.Key).ToList())
        {
            _pending.Remove(sequence);
        }

        foreach (NodeId id in _quietUntil.Where(pair => pair.Value <= context.Now).Select(pair => pair.Key).ToList())
        {
            _quietUntil.Remove(id);
        }
    }

    private void AskBoth(Member held, ulong? startNonce, IPEndPoint other)
    {
        if (!BeginQuiet(held.Id))
        {
            return;
        }

        Conflict conflict = new(held.Address, held.StartNonce, other, startNonce);
        Ask(held.Id, other, conflict);
        if (held.Id == context.Identity.Id)
        {
            conflict.Answer(held.Address, held.StartNonce);
        }
        else
        {
            Ask(held.Id, held.Address, conflict);
        }
    }

    private void AskHolder(Member claimant)
    {
        if (BeginQuiet(claimant.Id))
        {
            Ask(claimant.Id, claimant.Address, conflict: null);
        }
    }

    private void Ask(NodeId id, IPEndPoint address, Conflict? conflict)
    {
        if (_pending.Count < PendingMax)
        {
            uint sequence = context.NextSequence();
            _pending[sequence] = new Challenge(id, address, conflict, context.Now + context.Options.ChallengeTimeout);
            context.Send(id, address, new Probe(sequence, id, context.Table.Hash, Introduces: true, [new MemberClaim(context.Table.Self)]));
        }
    }

    /// <summary>Rate limit: one challenge per id at a time, so that a pair of clones cannot keep this node busy.</summary>
    private bool BeginQuiet(NodeId id)
    {
        if (_quietUntil.ContainsKey(id) || _quietUntil.Count >= PendingMax)
        {
            return false;
        }

        _quietUntil[id] = context.Now + (2 * context.Options.ChallengeTimeout);
        return true;
    }

    private void SettleAddress(NodeId id)
    {
        if (!context.Table.TryGet(id, out MemberEntry holder) || !holder.IsReachable || holder.Member.IsOutboundOnly)
        {
            return;
        }

        foreach (Member former in context.Table.Displace(holder.Member, context.Now))
        {
            if (former.Status != MemberStatus.Left)
            {
                context.Raise(new MembershipEvent.AddressTakenOver(holder.Member.Address, holder.Member, former));
                rules.DeclareDead(former.Id);
            }
        }
    }

    private void Report(NodeId id, Conflict conflict)
    {
        IdentityConflict proof =
            new(id, conflict.FirstAddress, conflict.FirstNonce, conflict.SecondAddress, conflict.SecondNonce.GetValueOrDefault());
        foreach (IPEndPoint address in new[] { conflict.FirstAddress, conflict.SecondAddress })
        {
            if (!address.Equals(context.Table.Self.Address))
            {
                context.Send(id, address, proof);
            }
        }

        RaiseConflict(id, conflict.FirstAddress, conflict.SecondAddress);
    }

    /// <summary>
    /// Only reports: stopping a node here would stop the original too. A clone stops itself in its <see cref="CloneCheck"/>; of two announced starts the earlier
    /// stops, in <see cref="Refutation"/>.
    /// </summary>
    private void RaiseConflict(NodeId id, IPEndPoint first, IPEndPoint second) =>
        context.Problems.Report(id, MemberProblems.Cloned, new MembershipEvent.TwoMachinesOneId(id, first, second));

    private sealed record Challenge(NodeId Id, IPEndPoint Address, Conflict? Conflict, TimeSpan ExpiresAt);

    private sealed class Conflict(IPEndPoint firstAddress, ulong firstNonce, IPEndPoint secondAddress, ulong? secondNonce)
    {
        private bool _first;
        private bool _second;

        public IPEndPoint FirstAddress => firstAddress;

        public ulong FirstNonce => firstNonce;

        public IPEndPoint SecondAddress => secondAddress;

        public ulong? SecondNonce { get; private set; } = secondNonce;

        /// <summary>True when both have answered, each under its own nonce.</summary>
        public bool Answer(IPEndPoint source, ulong nonce)
        {
            _first |= source.Equals(firstAddress) && nonce == firstNonce;
            if (source.Equals(secondAddress) && nonce != firstNonce)
            {
                SecondNonce ??= nonce;
                _second |= nonce == SecondNonce;
            }

            return _first && _second;
        }
    }
}
