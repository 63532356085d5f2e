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

    /// <summary>It is a clone, or its store is an old copy. It must rejoin as a new host.</summary>
    public const string Quarantined = "quarantined";

    /// <summary>Another host has removed it. Join again, then restart its containers.</summary>
    public const string Removed = "removed";

    /// <summary>Part of the daemon is stuck. Read the log, then restart the daemon.</summary>
    public const string NotAnswering = "not answering";
}
