namespace MeshNet.Protocol.Lifecycle;

/// <summary>A host's phase, and what follows from it for commands.</summary>
/// <param name="Problem">The cause and the remedy, if the host needs one.</param>
public sealed record HostStanding(HostPhase Phase, Problem? Problem = null)
{
    public static readonly HostStanding Joining = new(HostPhase.Joining);
    public static readonly HostStanding Member = new(HostPhase.Member);

    /// <summary>The host should run the automatic part of a rejoin now.</summary>
    public bool IsRejoinDue { get; init; }

    /// <inheritdoc cref="FormerSelf.IsInPlace"/>
    public bool IsInPlace { get; init; }

    /// <summary>The ids of this host that <c>meshnet rejoin</c> would remove.</summary>
    public ValueArray<NodeId> FormerIds { get; init; }

    /// <summary>The host has had time to meet the others, and reaches enough voters for that removal.</summary>
    public bool CanRemoveFormer { get; init; }

    /// <summary>The mesh does not depend on this host's state any more, so a join may erase it.</summary>
    public bool IsOut => Phase is HostPhase.Left or HostPhase.Removed;

    /// <summary>The host must not change the replicated state any more.</summary>
    public bool IsRetired => Phase is HostPhase.Quarantined or HostPhase.Removed;

    /// <summary>What to do before this host can create a mesh, or join another.</summary>
    public string AdviceToExit => Phase switch
    {
        HostPhase.ShutOut or HostPhase.Quarantined => $"{Problem}",
        HostPhase.Removed => "it was removed, so run 'meshnet reset --force' and start the daemon first",
        _ => "to take it out, run 'meshnet leave'",
    };

    /// <summary>A host that is shut out refuses nothing, because unauthenticated packets can cause that.</summary>
    /// <param name="change">Any request but a question.</param>
    public Refused? RefusalOf(IMeshRequest change) => Phase switch
    {
        HostPhase.Quarantined or HostPhase.Removed => new($"{Problem}", RefusalCode.Quarantined),
        HostPhase.Left when change is not LeaveMesh =>
            new("this host has left the mesh: to come back, run 'meshnet join'", RefusalCode.NotInMesh),
        HostPhase.Leaving when NeedsMember(change) =>
            new("this host is leaving the mesh: use another host", RefusalCode.NotInMesh),
        _ => null,
    };

    private static bool NeedsMember(IMeshRequest change) => change
        is RequestPool or RequestAddress or CreateNetwork or AttachContainer or ExposeNetwork or AddClient or RotateKey
        or UpgradeTokens or AddEdge or RenewEdge or ChooseService;
}
