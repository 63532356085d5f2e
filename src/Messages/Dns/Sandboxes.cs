namespace MeshNet.Messages;

/// <summary>To the DNS actor: serve DNS in this sandbox; sent once per endpoint. Answer: <see cref="Acknowledged"/>.</summary>
/// <param name="SandboxPath">The namespace's file (Docker's SandboxKey, or /proc/PID/ns/net); it may appear a little later.</param>
/// <param name="EngineResolver">Whether Docker's resolver listens on 127.0.0.11, so that queries we cannot answer can be forwarded to it.</param>
/// <param name="ResolverFile">
/// The container's ResolvConfPath, a file on the host, if we must point it at 127.0.0.11 ourselves: it is rewritten in place and restored on release. Never a path
/// through /proc/PID/root: the container could point its symlinks anywhere.
/// </param>
public sealed record ServeSandbox(
    EndpointId Endpoint, NetworkId Network, string SandboxPath, bool EngineResolver, string? ResolverFile = null)
{
    /// <summary>The file is bind-mounted from elsewhere, not created by the engine for this container, so it is never written.</summary>
    public bool IsResolverFileForeign { get; init; }

    /// <summary>The container's <c>--dns</c> servers, saved for a daemon that restarts while the engine is down.</summary>
    public ImmutableArray<IPAddress> Servers { get; init; } = [];

    /// <summary>The container is also on networks outside the mesh. Saved so that a restarted daemon does not answer for their names.</summary>
    public bool HasLocalNetworks { get; init; }
}

/// <summary>To the DNS actor: the <c>--link</c> aliases that resolve in an endpoint's sandbox. There is no answer.</summary>
public sealed record LinkNames(EndpointId Endpoint, ImmutableArray<NameLink> Links);

/// <param name="Alias">The name that the linking container queries.</param>
/// <param name="Name">The container that it resolves to.</param>
public readonly record struct NameLink(string Alias, string Name);

/// <summary>To the DNS actor: the endpoint has left its sandbox. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record ReleaseSandbox(EndpointId Endpoint);
