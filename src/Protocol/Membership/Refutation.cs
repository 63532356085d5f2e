namespace MeshNet.Protocol.Membership;

/// <summary>Refutes claims that this node is suspect or dead, and quarantines it if others know a later start of it (R9).</summary>
internal sealed class Refutation(SwimContext context, Broadcaster broadcaster)
{
    /// <summary>The reported address of another machine with this id, until <see cref="IdentityChallenges"/> has probed it.</summary>
    public IPEndPoint? Double { get; set; }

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

    private void OnAnotherStart(Member claimed)
    {
        // An earlier epoch is a former start of this node, whose gossip may still be in flight.
        uint epoch = context.Identity.StartEpoch;
        if (claimed.Incarnation.Epoch < epoch)
        {
            return;
        }

        Double = claimed.Address.Equals(context.Table.Self.Address) ? null : claimed.Address;
        if (Double is not null && !context.Table.Annotations.HasMoved)
        {
            context.Table.Annotate(view => view with { HasMoved = true });
        }

        Quarantine(
            $"other hosts know of start {claimed.Incarnation.Epoch} of this host at {claimed.Address}, but this is start {epoch} at "
            + $"{context.Table.Self.Address}: its state was restored from an older copy, or another machine runs a copy of it. It allocates no addresses "
            + $"until it has an id of its own. {RejoinAdvice.Text}");
    }
}
