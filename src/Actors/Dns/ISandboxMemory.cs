using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Dns;

/// <summary>Persists the sandboxes that have DNS across daemon restarts, but not reboots: Docker reports a sandbox only once (I3).</summary>
public interface ISandboxMemory : IBlockingAdapter
{
    /// <summary>Reads the saved sandboxes. Corrupt entries are removed and reported.</summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    RememberedSandboxes Read();

    /// <summary>Saves the endpoint's sandbox. One whose path contains a process id does not outlive the daemon.</summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    void Remember(EndpointSandbox sandbox);

    /// <summary>Deletes the endpoint's sandbox.</summary>
    /// <exception cref="IOException">The entry cannot be deleted.</exception>
    void Forget(EndpointId endpoint);
}

/// <param name="Sandboxes">The sandboxes saved by a previous daemon.</param>
/// <param name="Damaged">One message per corrupt entry.</param>
public sealed record RememberedSandboxes(ImmutableArray<EndpointSandbox> Sandboxes, ImmutableArray<string> Damaged);
