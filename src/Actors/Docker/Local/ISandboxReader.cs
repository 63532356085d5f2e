using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Docker.Local;

/// <summary>Reads containers' network namespaces.</summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public interface ISandboxReader : IBlockingAdapter
{
    /// <returns>Null if there is no such namespace, yet or any more.</returns>
    SandboxLinks? FindLinks(string sandboxPath, ImmutableArray<EndpointId> endpoints);

    /// <summary>The indexes of all links that <see cref="FindLinks"/> can return for some container.</summary>
    IEnumerable<int> ListLinks();

    /// <returns>The id of the container for which Docker made the namespace; null if that is not known.</returns>
    string? FindContainerId(string sandboxPath);

    /// <summary>The engine's data root, which is needed before its API answers.</summary>
    string FindEngineRoot();

    /// <param name="changed">Called from any thread when one of the host's links has changed; must not block.</param>
    IDisposable? WatchLinks(Action changed);
}
