namespace MeshNet.Protocol.Membership;

/// <summary>
/// Refutes claims that this node is suspect or dead, quarantines it if others know a later start of it, and tells them
/// of a quarantine (R9).
/// </summary>
internal sealed class Refutation(SwimContext context, Broadcaster broadcaster)
{
    /// <summary>The highest epoch of another start whose claim this one has replaced.</summary>
    private uint _replacedEpoch;

    /// <summary>The reported address of another machine with this id, until <see cref="IdentityChallenges"/> has probed it.</summary>
    public IPEndPoint? Double { get; set; }

    /// <summary>The nonce of the start that wrote this node's store before this one; null if unknown.</summary>
    public ulong? FormerNonce { get; set; }

    /// <summary>Where that start runs, if it has outlived the beginning of this one, which makes this a copy.</summary>
    public IPEndPoint? Original { get; private set; }

    public void Hear(IdentityConflict proof)
    {
        ulong nonce = context.Identity.StartNonce;
        if (proof.FirstNonce == nonce && IsOriginal(proof.SecondNonce))
        {
            YieldTo(proof.SecondAddress, context.Table.Self);
        }
        else if (proof.SecondNonce == nonce && IsOriginal(proof.FirstNonce))
        {
            YieldTo(proof.FirstAddress, context.Table.Self);
        }
    }

    public void Hear(MemberClaim claim)
    {
        Member self = context.Table.Self;
        Member claimed = claim.Member;
        if (claim.Remembered || context.IsLeaving)
        {
            return;
        }

        if (claimed.StartNonce != self.StartNonce)
        {
            OnAnotherStart(claimed);
        }
        else if (claimed.Incarnation > self.Incarnation || (claimed.Incarnation == self.Incarnation && claimed.Status != MemberStatus.Alive))
        {
            Announce(self with { Incarnation = claimed.Incarnation.Refute() });
            context.Health.Worsen(1);
        }
    }

    /// <summary>Makes a new claim about this node and spreads it.</summary>
    public void Announce(Member self)
    {
        context.Table.Put(self, remembered: false, context.Now);
        broadcaster.Add(new MemberClaim(self), made: true);
    }

    public void Quarantine(string reason)
    {
        if (context.Table.Annotations.Quarantine is null)
        {
            context.Table.Annotate(view => view with { Quarantine = reason });
            context.Raise(new MembershipEvent.Quarantined(reason));
        }
    }

    public void AnnounceQuarantine()
    {
        Member self = context.Table.Self;
        if (!self.IsQuarantined && !context.IsLeaving)
        {
            Supersede(self, isQuarantined: true);
        }
    }

    public void NoteRival(Member claimed)
    {
        bool isAlive = claimed.Status is MemberStatus.Alive or MemberStatus.Suspect;
        SetRival(isAlive && !claimed.IsQuarantined);
    }

    /// <summary>At its own open address a start is a reboot, and a live former start is a resumed snapshot.</summary>
    private bool IsOriginal(ulong nonce) =>
        nonce == FormerNonce && (context.Table.Annotations.HasMoved || context.Table.Self.IsOutboundOnly);

    /// <summary>A clone gossips no more, so its last claim is sent at once.</summary>
    private void YieldTo(IPEndPoint original, Member claimed)
    {
        Original = original;
        Supersede(claimed, isQuarantined: true);
        IEnumerable<Member> members = context.Sample(context.Table.Reachable, SmallMesh.MembersMax);
        broadcaster.TellFew(new MemberClaim(context.Table.Self), members.Select(member => member.Id));
    }

    public void SetRival(bool hasRival)
    {
        if (context.Table.Annotations.HasRival != hasRival)
        {
            context.Table.Annotate(view => view with { HasRival = hasRival });
        }
    }

    private void OnAnotherStart(Member claimed)
    {
        // An earlier epoch is a former start of this node, whose gossip may still be in flight.
        uint epoch = context.Identity.StartEpoch;
        if (claimed.Incarnation.Epoch < epoch)
        {
            return;
        }

        Member self = context.Table.Self;
        if (IsOriginal(claimed.StartNonce))
        {
            // The former start can have this epoch only if it has heard of this start.
            YieldTo(claimed.Address, claimed);
            return;
        }

        if (claimed.IsQuarantined && claimed.Incarnation.Epoch == epoch && !self.IsQuarantined)
        {
            // Behind NAT, a copy can have this host's address, and has taken this start for its own former one.
            Supersede(claimed, isQuarantined: false);
            return;
        }

        Double = claimed.Address.Equals(self.Address) ? null : claimed.Address;
        if (Double is not null && !context.Table.Annotations.HasMoved)
        {
            context.Table.Annotate(view => view with { HasMoved = true });
        }

        if (claimed.IsQuarantined && !context.Table.Annotations.HasCopyYielded)
        {
            context.Table.Annotate(view => view with { HasCopyYielded = true });
        }

        Quarantine(RejoinAdvice.OfLaterStart(claimed.Address));
        if (Double is null && claimed.Incarnation.Epoch > _replacedEpoch)
        {
            // This machine answers the probes for that start, which would stay alive for ever. It is replaced only
            // once, because a start that runs elsewhere refutes that.
            _replacedEpoch = claimed.Incarnation.Epoch;
            Supersede(claimed, isQuarantined: true);
            SetRival(false);
        }
        else if (Double is not null || claimed.Incarnation >= self.Incarnation)
        {
            NoteRival(claimed);
        }
    }

    private void Supersede(Member claimed, bool isQuarantined)
    {
        Member self = context.Table.Self;
        Incarnation highest = claimed.Incarnation > self.Incarnation ? claimed.Incarnation : self.Incarnation;
        Announce(self with { Incarnation = highest.Refute(), IsQuarantined = isQuarantined });

        // A host that has just met the mesh again has heard from few members, and the update goes only to those.
        context.Sample(context.Table.Lost, SmallMesh.MembersMax).ForEach(broadcaster.Introduce);
    }
}
