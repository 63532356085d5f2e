namespace MeshNet.Protocol.Membership;

/// <summary>The rules of SWIM: newer claims replace older ones, suspicions become deaths, and false claims about this node are refuted.</summary>
internal sealed class MembershipRules(SwimContext context, Broadcaster broadcaster, Refutation self)
{
    /// <summary>Suspicions raised by other nodes last up to a tenth longer than our own; see <see cref="Suspicion"/>.</summary>
    private const double RemoteSuspicionJitter = 0.1;

    /// <summary>Witnesses probe at random times within this share of the shortest suspicion, so that a refutation or earlier confirmations spare most probes.</summary>
    private const double ConfirmationSpread = 0.25;

    private readonly Suspicions _suspicions = new();

    /// <summary>How often a member came under suspicion.</summary>
    public long Suspicions { get; private set; }

    /// <summary>How often a suspect turned out to be alive.</summary>
    public long Refutations { get; private set; }

    public TimeSpan? NextDue => _suspicions.NextDue + context.Lag.Grace;

    public void Apply(IReadOnlyList<MemberClaim> claims, ClaimChannel channel, NodeId sender)
    {
        for (int i = 0; i < claims.Count; i++)
        {
            Apply(claims[i], channel, sender);
        }
    }

    public void Apply(MemberClaim claim, ClaimChannel channel, NodeId sender)
    {
        Member claimed = claim.Member;
        if (context.Table.IsRemoved(claimed.Id))
        {
            return;
        }

        if (claimed.Id == context.Identity.Id)
        {
            self.Hear(claim);
        }
        else if (!context.Table.TryGet(claimed.Id, out MemberEntry held))
        {
            Admit(claim, channel);
        }
        else if (!claim.Remembered)
        {
            Merge(channel is ClaimChannel.Table or ClaimChannel.Welcome ? Soften(claim, held, sender) : claim, held, channel);
        }
    }

    /// <summary>This node probed a member and got no answer.</summary>
    public void Accuse(NodeId id)
    {
        if (context.Table.TryGet(id, out MemberEntry entry) && entry.IsReachable)
        {
            Member suspect = entry.Member with { Status = MemberStatus.Suspect };
            Apply(new MemberClaim(suspect, context.Identity.Id), ClaimChannel.Made, context.Identity.Id);
        }
    }

    /// <summary>Marks a member dead: its suspicion expired, or another node answers at its address.</summary>
    public void DeclareDead(NodeId id, ClaimChannel channel = ClaimChannel.Made)
    {
        if (context.Table.TryGet(id, out MemberEntry entry) && entry.IsReachable)
        {
            Member dead = entry.Member with { Status = MemberStatus.Dead };
            Apply(new MemberClaim(dead, context.Identity.Id), channel, context.Identity.Id);
        }
    }

    /// <summary>A dead member never finished its join, or could not announce its leave.</summary>
    public void DeclareLeft(NodeId id)
    {
        if (context.Table.TryGet(id, out MemberEntry entry) && entry.IsLost)
        {
            Apply(new MemberClaim(entry.Member with { Status = MemberStatus.Left }), ClaimChannel.Made, context.Identity.Id);
        }
    }

    /// <summary>Declares suspects dead on timeout, and probes the others when due.</summary>
    public void Advance()
    {
        TimeSpan now = context.Now - context.Lag.Grace;
        while (_suspicions.DueBy(now) is { } id && _suspicions.Find(id) is { } suspicion)
        {
            if (suspicion.Deadline <= now)
            {
                // Every member's suspicion ends at about the same time, and they must not all tell all.
                _suspicions.Remove(id);
                DeclareDead(id, suspicion.IsWitness ? ClaimChannel.Made : ClaimChannel.News);
            }
            else if (suspicion.ConfirmAt <= now)
            {
                _suspicions.Change(id, due => due.ConfirmAt = null);
                if (!suspicion.IsConfirmed)
                {
                    context.FreshSuspects.Add(id);
                }
            }
            else
            {
                _suspicions.Change(id, due => due.Inquired(context.Now));
                Inquire(id);
            }
        }
    }

    /// <summary>Extends every suspicion after a local stall: refutations may still be unread in the sockets.</summary>
    public void Postpone(TimeSpan by) => _suspicions.Postpone(by);

    public void Forget(NodeId id)
    {
        _suspicions.Remove(id);
        broadcaster.Forget(id);
    }

    private void Inquire(NodeId suspect)
    {
        if (!context.IsLeaving && !context.Lag.IsBehind && context.Table.TryGet(suspect, out MemberEntry entry))
        {
            broadcaster.Introduce(entry.Member);
        }
    }

    private void Admit(MemberClaim claim, ClaimChannel channel)
    {
        if (context.Table.Count >= context.Options.MembersMax)
        {
            context.Problems.Report(claim.Member.Id, MemberProblems.MeshFull, new MembershipEvent.TableFull(context.Options.MembersMax, claim.Member.Id));
            return;
        }

        Member member = claim.Remembered ? claim.Member with { Status = MemberStatus.Dead } : claim.Member;
        context.Table.Put(member, claim.Remembered, context.Now);
        context.FreshAddresses.Add(member.Id);
        context.Remember(RememberedPeer.Of(member));
        if (claim.Remembered)
        {
            return;
        }

        if (member.Status == MemberStatus.Alive)
        {
            context.Raise(new MembershipEvent.Joined(member));
        }

        Follow(claim);
        PassOn(claim, channel);
    }

    private void Merge(MemberClaim claim, MemberEntry held, ClaimChannel channel)
    {
        Member claimed = claim.Member;
        bool newer = held.Remembered ? claimed.Incarnation >= held.Member.Incarnation : ClaimOrder.IsNewer(claimed, held.Member);
        if (newer)
        {
            Adopt(claim, held, channel);
        }
        else if (claimed.Status == MemberStatus.Suspect
            && held.Member.Status == MemberStatus.Suspect
            && claimed.Incarnation == held.Member.Incarnation
            && _suspicions.Find(claimed.Id)?.IsNews(claim.Accuser) == true)
        {
            Confirm(claim, channel);
        }
    }

    private void Confirm(MemberClaim claim, ClaimChannel channel)
    {
        _suspicions.Change(claim.Member.Id, suspicion =>
        {
            suspicion.Confirm(claim.Accuser);
            if (channel == ClaimChannel.Made)
            {
                suspicion.Witness(context.Now);
            }
        });
        Spread(claim, channel);
    }

    private void Adopt(MemberClaim claim, MemberEntry held, ClaimChannel channel)
    {
        Member former = held.Member;
        // At equal incarnations, take only the status from the claim.
        Member member = claim.Member.Incarnation == former.Incarnation && !held.Remembered
            ? former with { Status = claim.Member.Status }
            : claim.Member;
        MemberClaim adopted = member == claim.Member ? claim : claim with { Member = member };
        context.Table.Put(adopted.Member, remembered: false, context.Now);
        if (former.Incarnation.Epoch != member.Incarnation.Epoch
            || !former.Address.Equals(member.Address)
            || former.Reach.Inbound != member.Reach.Inbound
            || (member.Status == MemberStatus.Left) != (former.Status == MemberStatus.Left))
        {
            context.Remember(RememberedPeer.Of(member));
        }

        if (member.Status == MemberStatus.Alive && (former.Status == MemberStatus.Dead || !former.Address.Equals(member.Address)))
        {
            context.FreshAddresses.Add(member.Id);
        }

        RaiseChange(adopted.Member, former, claim.Accuser);
        Follow(adopted);
        PassOn(adopted, channel);
    }

    private void PassOn(MemberClaim claim, ClaimChannel channel)
    {
        if (channel != ClaimChannel.Welcome)
        {
            Spread(claim, channel);
        }
    }

    /// <summary>Most suspicions are refuted, so in a larger mesh only those concerned and a sample are told at once.</summary>
    private void Spread(MemberClaim claim, ClaimChannel channel)
    {
        if (channel == ClaimChannel.Made && !context.IsSmall && _suspicions.Find(claim.Member.Id) is { } suspicion)
        {
            broadcaster.Add(claim, made: false);
            broadcaster.TellFew(claim, [claim.Member.Id, .. suspicion.Accusers]);
        }
        else
        {
            broadcaster.Add(claim, channel == ClaimChannel.Made);
        }
    }

    /// <summary>Starts or ends the member's suspicion to match its new status.</summary>
    private void Follow(MemberClaim claim)
    {
        NodeId id = claim.Member.Id;
        _suspicions.Remove(id);
        if (claim.Member.Status != MemberStatus.Suspect)
        {
            return;
        }

        bool own = claim.Accuser == context.Identity.Id;
        double stretch = own ? 1 : 1 + (RemoteSuspicionJitter * context.Random.NextFraction());
        int members = context.Table.ReachableCount;
        Suspicion suspicion = new(context.Options, members, context.Now, claim.Accuser, stretch);
        bool confirms = !own && context.Random.NextFraction() * members < context.Options.ConfirmersExpected;
        if (own || confirms || context.IsSmall)
        {
            suspicion.Witness(context.Now);
        }

        if (confirms && context.IsSmall)
        {
            context.FreshSuspects.Add(id);
        }
        else if (confirms)
        {
            suspicion.ConfirmAt = context.Now + (SuspicionTimeout.Shortest(context.Options, members) * ConfirmationSpread * context.Random.NextFraction());
        }

        _suspicions.Add(id, suspicion);
    }

    private void RaiseChange(Member member, Member former, NodeId accuser)
    {
        bool wasReachable = former.Status is MemberStatus.Alive or MemberStatus.Suspect;
        Suspicions += member.Status == MemberStatus.Suspect && former.Status != MemberStatus.Suspect ? 1 : 0;
        Refutations += member.Status == MemberStatus.Alive && former.Status == MemberStatus.Suspect ? 1 : 0;
        if (!former.Address.Equals(member.Address))
        {
            context.Raise(new MembershipEvent.Moved(member, former.Address));
        }

        switch (member.Status)
        {
            case MemberStatus.Alive when !wasReachable:
                context.Raise(new MembershipEvent.Returned(member));
                break;
            case MemberStatus.Suspect when former.Status != MemberStatus.Suspect:
                context.Raise(new MembershipEvent.Suspected(member, accuser));
                break;
            case MemberStatus.Dead when wasReachable:
                context.Raise(new MembershipEvent.Died(member));
                break;
            case MemberStatus.Left when former.Status != MemberStatus.Left:
                context.Raise(new MembershipEvent.Left(member));
                break;
            default:
                break;
        }
    }

    private static MemberClaim Soften(MemberClaim claim, MemberEntry held, NodeId sender) =>
        claim.Member.Status == MemberStatus.Dead && held.IsReachable
            ? claim with { Member = claim.Member with { Status = MemberStatus.Suspect }, Accuser = sender }
            : claim;
}

/// <summary>How a claim came to this node.</summary>
internal enum ClaimChannel
{
    /// <summary>Originated here, from a local observation: this node must disseminate it.</summary>
    Made,

    /// <summary>Gossiped as it happened.</summary>
    News,

    /// <summary>From a full table sync: it may be stale, so a death counts only as a suspicion.</summary>
    Table,

    /// <summary>From the table in a join reply: all other members know it already.</summary>
    Welcome,
}

/// <summary>Orders two claims about one member (SWIM, section 4.2): by incarnation, then by the more severe status.</summary>
public static class ClaimOrder
{
    public static bool IsNewer(Member claimed, Member held) =>
        claimed.Incarnation != held.Incarnation ? claimed.Incarnation > held.Incarnation : claimed.Status > held.Status;
}
