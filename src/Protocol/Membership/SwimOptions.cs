namespace MeshNet.Protocol.Membership;

/// <summary>The constants of membership: a dead host among 100 is known to all within 6 s (probe 2.6, suspicion 3, push).</summary>
public sealed record SwimOptions
{
    public static readonly SwimOptions Default = new();

    /// <summary>Between two probes of a node. Shorter finds deaths sooner and costs traffic in proportion.</summary>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a direct answer may take, and then again how long an indirect one may, unless twice the measured round trip is longer.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Direct retries alongside the indirect probes, so that one lost datagram does not cause a mesh-wide suspicion.</summary>
    public int DirectRepeats { get; init; } = 2;

    /// <summary>How many helpers are asked to probe a silent member.</summary>
    public int IndirectProbes { get; init; } = 3;

    /// <summary>
    /// Every other probe goes to one of this many members that follow this node in the order of ids; each member is therefore probed
    /// by as many known predecessors every 2 × RingSuccessors × ProbeInterval: a bound that random choice alone does not give.
    /// </summary>
    public int RingSuccessors { get; init; } = 2;

    /// <summary>Shortest suspicion = multiplier × max(1, log10(members) ÷ 2) × ProbeInterval: 3 s up to 100 members.</summary>
    public int SuspicionMultiplier { get; init; } = 6;

    /// <summary>The longest suspicion, with a single accuser, is this many times the shortest; 1 never shortens it.</summary>
    public int SuspicionMaxMultiplier { get; init; } = 6;

    /// <summary>How many further accusers bring a suspicion down to the shortest.</summary>
    public int SuspicionConfirmations { get; init; } = 2;

    /// <summary>About how many members become witnesses of a suspicion: they probe the suspect, to confirm or to let it refute.</summary>
    public int ConfirmersExpected { get; init; } = 10;

    /// <summary>How often each witness probes a suspect itself, in case only its refutation was lost.</summary>
    public int SuspicionInquiries { get; init; } = 4;

    /// <summary>Extends every suspicion by the time this node was stalled, so that a local stall is not blamed on members.</summary>
    public bool ForgivesOwnStalls { get; init; } = true;

    /// <summary>Upper bound of the local health score: timeouts and intervals stretch by 1 + score. 0 switches it off.</summary>
    public int LocalHealthMax { get; init; } = 8;

    /// <summary>Tells a suspect in the probe itself that it is suspected.</summary>
    public bool BuddyNotification { get; init; } = true;

    /// <summary>Each node retransmits an update multiplier × ceil(log10(members + 1)) times.</summary>
    public int RetransmitMultiplier { get; init; } = 4;

    /// <summary>Up to this many members, an update's originator sends it to all of them at once; in a larger mesh, to this many.</summary>
    public int PushToAllUpTo { get; init; } = 256;

    /// <summary>In larger meshes each receiver forwards an update to this many random members at once, then every GossipInterval up to its limit.</summary>
    public int PushFanOut { get; init; } = 4;

    public TimeSpan GossipInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Rounds that may run back to back: a single update spreads at link speed, while a flood is batched.</summary>
    public int GossipBurst { get; init; } = 4;

    /// <summary>Bytes of claims per datagram; with headers and AEAD overhead it must fit a 1,232 byte datagram.</summary>
    public int NewsBytesMax { get; init; } = 1100;

    /// <summary>The broadcast queue's limit. On overflow the most transmitted update is dropped; table sync repairs the loss.</summary>
    public int NewsQueueMax { get; init; } = 2048;

    /// <summary>How often one random dead member is retried, forever.</summary>
    public TimeSpan RejoinInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>After a start all remembered members are asked, this many every <see cref="ContactInterval"/>.</summary>
    public int ContactBatch { get; init; } = 64;

    public TimeSpan ContactInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan JoinRetry { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>A join without an answer is reported as failed after this.</summary>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a leaving node keeps announcing its leave.</summary>
    public TimeSpan LeaveTime { get; init; } = TimeSpan.FromMilliseconds(600);

    /// <summary>The minimum time between table syncs; doubles up to <see cref="SyncIntervalMax"/> while tables still differ.</summary>
    public TimeSpan SyncInterval { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan SyncIntervalMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Tables are synced only after this long without a change, since updates in flight make them differ.</summary>
    public TimeSpan SyncQuiet { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long the two addresses of one id have to answer before they are taken for one machine that moved.</summary>
    public TimeSpan ChallengeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>A member beyond this many is refused and reported.</summary>
    public int MembersMax { get; init; } = 10_000;

    /// <summary>For simulations only.</summary>
    public Sabotage Sabotage { get; init; }
}
