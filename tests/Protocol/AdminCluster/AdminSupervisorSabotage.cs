namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>A rule of the steward that is broken on purpose, to show that it is needed.</summary>
public enum AdminSupervisorSabotage
{
    None,

    /// <summary>Rule 1: every admin system founds a cluster as soon as it runs.</summary>
    EverybodyFounds,

    /// <summary>Rule 2: who is dead stays a member.</summary>
    NobodyDowns,

    /// <summary>Rule 3: the members of a smaller cluster do not restart.</summary>
    IslandsStay,

    /// <summary>Rule 3: a cluster whose members do not know each other counts as one.</summary>
    DivisionIsIgnored,

    /// <summary>Rule 4: an admin system that was shut out goes on.</summary>
    QuarantineIsIgnored,

    /// <summary>Rule 5: an admin system ends without declaring itself down.</summary>
    EndsInSilence,
}
