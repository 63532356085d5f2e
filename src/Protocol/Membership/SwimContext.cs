namespace MeshNet.Protocol.Membership;

/// <summary>What the parts of one <see cref="Swim"/> share: the table, the time of the current input, and the effects so far.</summary>
internal sealed class SwimContext(SwimOptions options, SwimIdentity identity, IRandomSource random)
{
    private readonly List<SwimEffect> _effects = [];

    public SwimOptions Options => options;

    public SwimIdentity Identity => identity;

    public IRandomSource Random => random;

    public MemberTable Table { get; } = new(new Member(
        identity.Id, identity.Name, identity.Address, new Incarnation(identity.StartEpoch, 0), identity.StartNonce, MemberStatus.Alive));

    public Lag Lag { get; } = new();

    public LocalHealth Health => field ??= new(options.LocalHealthMax, Lag);

    public bool IgnoresOverload => options.Sabotage == Sabotage.IgnoreOverload;

    /// <inheritdoc cref="SmallMesh"/>
    public bool IsSmall => Table.ReachableCount <= SmallMesh.MembersMax || IgnoresOverload;

    public MembershipProblems Problems => field ??= new(this);

    /// <summary>Monotonic, of the current input.</summary>
    public TimeSpan Now { get; set; }

    /// <summary>Members that another node suspects, to be probed at once.</summary>
    public List<NodeId> FreshSuspects { get; } = [];

    /// <summary>Members whose address has just been learned: another member may have the same.</summary>
    public List<NodeId> FreshAddresses { get; } = [];

    /// <summary>True once the leave is announced: the node still acks, but no longer probes or suspects.</summary>
    public bool IsLeaving => Table.Self.Status == MemberStatus.Left;

    /// <param name="peer">Who is expected at the address; null for the contact of a join.</param>
    public void Send(NodeId? peer, IPEndPoint to, IWireMessage message) => _effects.Add(new SwimEffect.Send(to, message) { Peer = peer });

    public void Send(Member to, IWireMessage message) => Send(to.Id, to.Address, message);

    public void Raise(MembershipEvent happened) => _effects.Add(new SwimEffect.Raise(happened));

    public void Remember(RememberedPeer peer) => _effects.Add(new SwimEffect.Remember(peer.ToRow()));

    public void Vouch(SwimEffect.Vouch vouch) => _effects.Add(vouch);

    public void ViewChanged() => _effects.Add(new SwimEffect.ViewChanged(Table.View));

    public IReadOnlyList<SwimEffect> TakeEffects()
    {
        SwimEffect[] taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    public uint NextSequence() => (uint)(random.NextUInt64() >> 32);

    /// <summary>This many different members at random, or all if there are fewer.</summary>
    public List<Member> Sample(IReadOnlyList<Member> members, int count)
    {
        // The first steps of a Fisher-Yates shuffle, which keeps only the swapped places instead of a copy of the list.
        Dictionary<int, Member> swapped = [];
        List<Member> sample = [];
        for (int i = 0; i < Math.Min(count, members.Count); i++)
        {
            int other = i + random.Next(members.Count - i);
            sample.Add(swapped.GetValueOrDefault(other, members[other]));
            swapped[other] = swapped.GetValueOrDefault(i, members[i]);
        }

        return sample;
    }
}

/// <summary>This node's identity for the current start.</summary>
/// <param name="StartEpoch">Raised and synced before the first datagram of each start (R7).</param>
/// <param name="StartNonce">Random for each start (R9).</param>
public sealed record SwimIdentity(NodeId Id, string Name, IPEndPoint Address, uint StartEpoch, ulong StartNonce)
{
    /// <summary>This start is for a join: until admitted, the node is not a member and admits no others.</summary>
    public bool IsJoining { get; init; }

    /// <summary>The epoch of the start before this one, as the store has it; null if unknown.</summary>
    public uint? FormerEpoch { get; init; }

    /// <summary>Why an earlier start found this machine to be a clone; null where none did.</summary>
    public string? CloneReason { get; init; }
}

/// <summary>Membership's side effects, to be executed in order.</summary>
public closed record SwimEffect
{
    private SwimEffect()
    {
    }

    public sealed record Send(IPEndPoint To, IWireMessage Message) : SwimEffect
    {
        /// <summary>Who is expected at the address; null for the contact of a join.</summary>
        public NodeId? Peer { get; init; }
    }

    /// <summary>A row of bucket <see cref="RememberedPeer.Bucket"/>.</summary>
    public sealed record Remember(StoreWrite Row) : SwimEffect;

    /// <summary>For the transport: until then, heartbeats and their answers carry this table hash.</summary>
    public sealed record Vouch(ulong TableHash, TimeSpan Until) : SwimEffect;

    public sealed record Raise(MembershipEvent Event) : SwimEffect;

    public sealed record ViewChanged(MembershipView View) : SwimEffect;
}
