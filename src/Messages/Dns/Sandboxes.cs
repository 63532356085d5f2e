namespace MeshNet.Messages;

/// <summary>To the names: answer DNS in this sandbox; sent once for each of its endpoints. Answer: <see cref="Acknowledged"/>.</summary>
/// <param name="SandboxPath">The namespace's file (Docker's SandboxKey, or /proc/PID/ns/net); it may appear a little later.</param>
/// <param name="EngineResolver">Whether Docker's resolver listens on 127.0.0.11 and takes what we cannot answer; else we are alone.</param>
/// <param name="ResolverFile">
/// The container's ResolvConfPath in Docker, a file on the host, if nobody else makes it name 127.0.0.11: it is rewritten in place
/// and restored at the release. Never a path through /proc/PID/root: the container could point its links anywhere.
/// </param>
public sealed record ServeSandbox(
    EndpointId Endpoint, NetworkId Network, string SandboxPath, bool EngineResolver, string? ResolverFile = null)
{
    /// <summary>The file is not one that the engine made for this container, but mounted from elsewhere: it is only read.</summary>
    public bool IsResolverFileForeign { get; init; }
}

/// <summary>To the names: in an endpoint's sandbox some containers have other names besides (<c>--link</c>). There is no answer.</summary>
public sealed record LinkNames(EndpointId Endpoint, ImmutableArray<NameLink> Links);

/// <param name="Alias">What the container that was linked asks for.</param>
/// <param name="Name">Who is meant.</param>
public readonly record struct NameLink(string Alias, string Name);

/// <summary>To the names: the endpoint has left its sandbox. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReleaseSandbox(EndpointId Endpoint);
