namespace MeshNet.Simulation.Faults;

/// <summary>One kind of thing that goes wrong in a simulated world.</summary>
internal enum Fault
{
    Loss,
    Doubles,
    Corruption,
    Reordering,
    Partitions,
    OneWayCuts,
    Clogging,
    DaemonCrashes,
    CrashesInCommit,
    PowerCuts,
    Pauses,
    ClockJumps,
    EngineCrashes,
    LostReplies,
    KernelDamage,
    FullDisks,
    MirrorFailures,
    SlowEngines,
    LateCalls,
    Leaving,
    Removals,
    LateJoins,
    SplitVotes,

    /// <summary>Even a small cluster tells each other of changes through trees, as a large one does.</summary>
    PushTrees,

    /// <summary>A running host gets another underlay address, perhaps one that was another host's before.</summary>
    NewAddresses,

    /// <summary>Operators change the mesh's key.</summary>
    KeyChanges,

    /// <summary>A daemon's admin system fails, and nothing else of it.</summary>
    AdminFailures,
    Rollbacks,

    /// <summary>
    /// Whole machines are restored or cloned amid partitions, and rejoin. It is drawn only with rollbacks.
    /// </summary>
    Copies,

    /// <summary>Hosts are behind NATs and firewalls. It is never drawn, and only with it are the following.</summary>
    Sites,
    NewPublicAddresses,
    ForgottenMappings,
    BadWan,

    /// <summary>The private LAN of a host with two addresses fails.</summary>
    LanFailures,
}
