namespace MeshNet.Protocol.Mesh;

/// <summary>A rule that a simulation breaks to prove that its checkers notice. No setting reaches it (<see cref="None"/>).</summary>
public enum Sabotage
{
    None = 0,

    /// <summary>R2: a grant that was taken before is taken again.</summary>
    AcceptOldGrants,

    /// <summary>R4: ReleaseAddress frees an address that an endpoint has.</summary>
    ReleaseBoundAddresses,

    /// <summary>R4: CreateEndpoint does not care whether its address is still reserved.</summary>
    CreateWithoutReservation,

    /// <summary>R8: a delta that starts above a replica's watermark still advances it.</summary>
    WatermarkToMaximum,

    /// <summary>R8: a replica below the floor gets a delta instead of a snapshot.</summary>
    DeltasBelowFloor,

    /// <summary>R8, R23: what a push missed is never pulled.</summary>
    NoAntiEntropy,

    /// <summary>R9: a node keeps running although peers hold more of its log than it does.</summary>
    IgnoreOwnEcho,

    /// <summary>R10: deleting an endpoint deletes whatever has its address by then.</summary>
    DeletesInArrivalOrder,

    /// <summary>R13: VNI and subnet go back to their pools while other hosts still use them.</summary>
    FreeVniAtTombstone,

    /// <summary>R14: ReleasePool ends the pool of a network that exists.</summary>
    LateReleaseCounts,

    /// <summary>R15: pools that Docker leaked are kept forever.</summary>
    LeakPools,

    /// <summary>R15: if an engine has two mirrors of one mesh network, both stay.</summary>
    MirrorTwice,

    /// <summary>R16: of two networks with one name, each host keeps the one that it saw first.</summary>
    FirstHeardWins,

    /// <summary>R12: what a removed node owned is forgotten with its log.</summary>
    DropRemovedLog,

    /// <summary>R19: the nodes being removed do not count towards the quorum.</summary>
    MajorityOfOthers,

    /// <summary>R19: a node votes before an epoch has admitted it.</summary>
    JoinersVote,

    /// <summary>R20: the successor uses a removed node's blocks as soon as the removal is decided.</summary>
    SuccessorUsesAtOnce,

    /// <summary>R20: the acknowledgement of members that cannot be reached is not waited for.</summary>
    SkipUnreachableGrantee,

    /// <summary>R21: a leaving node does not wait until its successor has everything.</summary>
    LeaveWithoutAcknowledgement,

    /// <summary>R22: entries for an underlay address's former holder stay after another node takes it.</summary>
    TwoNodesOneVtep,

    /// <summary>R25: a host that gets a new key forgets the old one, and uses the new one at once.</summary>
    ForgetOldKey,

    /// <summary>R27: a removal does not rotate the key.</summary>
    KeepKeyAtRemoval,

    /// <summary>R27: a removed host's token stays valid.</summary>
    KeepTokenOfRemoved,

    /// <summary>R23: every change goes down one tree, always the same.</summary>
    OnePushTree,

    /// <summary>A node ignores its lag, retries at a fixed rate, and reacts to every event as in a small mesh.</summary>
    IgnoreOverload,
}
