namespace MeshNet.Protocol.Containers;

/// <summary>Where a container is in one run. A start may have either of the first two phases, or both.</summary>
public closed record ContainerPhase
{
    /// <summary>The runtime has created its process, and Docker may add interfaces that no join announces.</summary>
    /// <param name="IsJoining">It is <see cref="Joining"/> too.</param>
    public sealed record Starting(bool IsJoining) : ContainerPhase;

    /// <summary>It has joined a mesh network, and is about to get a link on a gateway bridge.</summary>
    public sealed record Joining : ContainerPhase;

    /// <summary>No new link is expected.</summary>
    public sealed record Running : ContainerPhase;

    /// <summary>Its process has ended, and Docker has yet to delete its endpoints.</summary>
    public sealed record Exited : ContainerPhase;
}
