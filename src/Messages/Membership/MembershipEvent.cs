namespace MeshNet.Messages;

/// <summary>Something that happened to a member, for the log, for <c>meshnet status</c> and for the actors that must act on it.</summary>
public closed record MembershipEvent : IAbout
{
    private MembershipEvent()
    {
    }

    /// <summary>The human-readable message.</summary>
    public abstract string Text { get; }

    /// <summary>True if the event needs attention and is logged as a warning.</summary>
    public virtual bool IsWarning => false;

    public About About => new((this switch
    {
        Joined joined => joined.Member,
        Suspected suspected => suspected.Member,
        Died died => died.Member,
        Returned returned => returned.Member,
        Left left => left.Member,
        Moved moved => moved.Member,
        _ => null,
    })?.Name);

    public sealed override string ToString() => Text;

    public sealed record Joined(Member Member) : MembershipEvent
    {
        public override string Text => $"host {Show(Member)} joined";
    }

    public sealed record Suspected(Member Member, NodeId Accuser) : MembershipEvent
    {
        public override string Text => $"host {Show(Member)} does not answer probes from host {Accuser.ToShortString()}";
    }

    public sealed record Died(Member Member) : MembershipEvent
    {
        public override string Text =>
            $"host {Show(Member)} is unreachable; its containers' forwarding entries are kept, and it is probed until it returns";

        public override bool IsWarning => true;
    }

    public sealed record Returned(Member Member) : MembershipEvent
    {
        public override string Text => $"host {Show(Member)} is back";
    }

    public sealed record Left(Member Member) : MembershipEvent
    {
        public override string Text => $"host {Show(Member)} left the mesh";
    }

    public sealed record Moved(Member Member, IPEndPoint Former) : MembershipEvent
    {
        public override string Text => $"host {Show(Member)} moved here from {Former}";
    }

    public sealed record Forgotten(NodeId Id) : MembershipEvent
    {
        public override string Text => $"host {Id.ToShortString()} was removed and is never accepted again under this id";
    }

    /// <summary>R22: entries of <paramref name="Former"/> that point at the address must go.</summary>
    public sealed record AddressTakenOver(IPEndPoint Address, Member Holder, Member Former) : MembershipEvent
    {
        public override string Text =>
            $"address {Address} belongs to host {Show(Holder)} now; host {Former.Name} ({Former.Id.ToShortString()}) held it before. "
            + $"If {Former.Name} was re-installed as {Holder.Name}, run 'meshnet node rm {ShellCommand.Word(Former.Name)}'";

        public override bool IsWarning => true;
    }

    public sealed record TwoMachinesOneId(NodeId Id, IPEndPoint First, IPEndPoint Second) : MembershipEvent
    {
        public override string Text =>
            $"two machines use host id {Id.ToShortString()}: {First} and {Second}; one is a clone of the other. "
            + "A quarantine does not prove which: it can hit the original. On the machine that you know to be the "
            + "copy, run 'meshnet rejoin --clone'. If the original is in quarantine, follow its status after that";

        public override bool IsWarning => true;
    }

    /// <summary>For the log only. Allocation is stopped by <see cref="MembershipView.Quarantine"/>, which a restarted actor cannot miss.</summary>
    public sealed record Quarantined(string Reason) : MembershipEvent
    {
        public override string Text => Reason;

        public override bool IsWarning => true;
    }

    /// <summary>Another member says that an epoch has removed this node.</summary>
    public sealed record RemovedByOthers(NodeId ToldBy) : MembershipEvent
    {
        public override string Text =>
            $"host {ToldBy.ToShortString()} says that this host was removed from the mesh; join again as a new host with 'meshnet reset' and 'meshnet join'";

        public override bool IsWarning => true;
    }

    public sealed record JoinSucceeded(IPEndPoint Contact, int Members) : MembershipEvent
    {
        public override string Text => $"joined through {Contact}; the mesh has {Members} members";
    }

    /// <summary><paramref name="Reason"/> is a sentence that says what to check.</summary>
    public sealed record JoinFailed(IPEndPoint Contact, string Reason) : MembershipEvent
    {
        /// <summary>Nothing at all came back from the contact.</summary>
        public bool IsUnanswered { get; init; }

        public override string Text => Reason;

        public override bool IsWarning => true;
    }

    /// <summary>The leave was announced to every reachable member; the process may exit.</summary>
    public sealed record LeaveAnnounced : MembershipEvent
    {
        public override string Text => "the other members know that this host is leaving";
    }

    public sealed record TableFull(int Limit, NodeId Refused) : MembershipEvent
    {
        public override string Text =>
            $"host {Refused.ToShortString()} is not accepted: the mesh has {Limit} members, the limit of membership.members-max; "
            + "remove hosts that are gone with 'meshnet node rm'";

        public override bool IsWarning => true;
    }

    private static string Show(Member member) => $"{member.Name} ({member.Id.ToShortString()} at {member.Address})";
}
