namespace MeshNet.Actors.Dns;

/// <summary>Where this host serves names, kept beyond the daemon but not the boot: Docker tells of a sandbox only once (I3).</summary>
public interface ISandboxMemory : IBlockingAdapter
{
    /// <summary>What is kept. What cannot be understood is removed and reported.</summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    RememberedSandboxes Read();

    /// <summary>Keeps the endpoint's request. One whose path names a process is kept only as long as the daemon lives.</summary>
    /// <exception cref="IOException">The directory takes nothing.</exception>
    void Remember(ServeSandbox request);

    /// <summary>Keeps nothing of the endpoint.</summary>
    /// <exception cref="IOException">The directory lets nothing go.</exception>
    void Forget(EndpointId endpoint);
}

/// <param name="Requests">As they were made to an earlier daemon.</param>
/// <param name="Damaged">Sentences about what could not be understood.</param>
public sealed record RememberedSandboxes(ImmutableArray<ServeSandbox> Requests, ImmutableArray<string> Damaged);
