using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Contracts;

/// <summary>The values of <see cref="StatusReport.State"/>.</summary>
public static class HostState
{
    /// <summary>It waits for <c>meshnet init</c> or <c>join</c>, or for its seeds.</summary>
    public const string NotInMesh = "not in a mesh";

    /// <summary>An <c>init</c> or <c>join</c> is in progress.</summary>
    public const string Joining = "joining";

    /// <summary>It is in a mesh and accepts work.</summary>
    public const string Ready = "ready";

    /// <summary>Its state database cannot be written, or the disk is nearly full, so no container can start.</summary>
    public const string ReadOnly = "read-only";

    /// <summary>The other hosts use a key that it does not have. Its problem says how to get back in.</summary>
    public const string ShutOut = "shut out";

    /// <summary>A leave has begun. Run <c>meshnet leave</c> to finish it.</summary>
    public const string Leaving = "leaving";

    /// <summary>It is a clone, or its store is an old copy. It must rejoin as a new host.</summary>
    public const string Quarantined = "quarantined";

    /// <summary>Another host has removed it. Join again with a token.</summary>
    public const string Removed = "removed";

    /// <summary>Part of the daemon is stuck. Read the log, then restart the daemon.</summary>
    public const string NotAnswering = "not answering";

    /// <param name="phase">Null if it is not known.</param>
    public static string Of(HostPhase? phase, bool isStoreWritable) => phase switch
    {
        HostPhase.Outside => NotInMesh,
        HostPhase.Joining => Joining,
        HostPhase.Member => isStoreWritable ? Ready : ReadOnly,
        HostPhase.ShutOut => ShutOut,
        HostPhase.Leaving or HostPhase.Left => Leaving,
        HostPhase.Quarantined => Quarantined,
        HostPhase.Removed => Removed,
        _ => NotAnswering,
    };
}
