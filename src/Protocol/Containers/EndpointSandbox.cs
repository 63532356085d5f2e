using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Containers;

/// <summary>The network namespace of one of this host's endpoints, and how its container resolves names.</summary>
/// <param name="SandboxPath">
/// The namespace's file (Docker's SandboxKey, or /proc/PID/ns/net); it may appear a little later.
/// </param>
/// <param name="EngineResolver">
/// Whether Docker's resolver listens on 127.0.0.11, so that queries we cannot answer can be forwarded to it.
/// </param>
/// <param name="ResolverFile">
/// The container's ResolvConfPath, a file on the host, if we must point it at 127.0.0.11 ourselves: it is rewritten in
/// place and restored on release. Never a path through /proc/PID/root: the container could point its symlinks anywhere.
/// </param>
public sealed record EndpointSandbox(
    EndpointId Endpoint, NetworkId Network, string SandboxPath, bool EngineResolver, string? ResolverFile = null)
{
    /// <summary>
    /// The file is bind-mounted from elsewhere, not created by the engine for this container, so it is never written.
    /// </summary>
    public bool IsResolverFileForeign { get; init; }

    /// <summary>
    /// The container's <c>--dns</c> servers, saved for a daemon that restarts while the engine is down.
    /// </summary>
    public ImmutableArray<IPAddress> Servers { get; init; } = [];

    /// <summary>
    /// The container is also on networks outside the mesh. Saved so that a restarted daemon does not answer for their
    /// names.
    /// </summary>
    public bool HasLocalNetworks { get; init; }

    /// <summary>The engine has yet to report on the container, so the two values above are not known.</summary>
    public bool IsPending { get; init; }

    /// <summary>Any egress for this endpoint is through a gateway of ours that Docker does not know.</summary>
    public bool HasOwnGateway { get; init; }

    public NameSandbox Place => new(SandboxPath, EngineResolver, ResolverFile)
    {
        IsResolverFileForeign = IsResolverFileForeign,
        HasOwnGateway = HasOwnGateway,
    };

    /// <summary>Adds the engine's report on the container; the same object if there is none, or nothing new.</summary>
    public EndpointSandbox With(ContainerDns? report)
    {
        if (report is null)
        {
            return this;
        }

        bool hasLocal = !report.LocalNetworks.IsEmpty;
        return IsPending || HasLocalNetworks != hasLocal || !Servers.SequenceEqual(report.Servers)
            ? this with { Servers = report.Servers, HasLocalNetworks = hasLocal, IsPending = false }
            : this;
    }
}

/// <summary>A sandbox in which MeshNet serves DNS.</summary>
/// <param name="Path">The network namespace's file.</param>
/// <param name="EngineResolver">The sandbox has Docker's embedded resolver, which knows more names.</param>
/// <param name="ResolverFile">The host path of the container's resolv.conf if it must be pointed at this server; else null.</param>
public sealed record NameSandbox(string Path, bool EngineResolver, string? ResolverFile)
{
    /// <inheritdoc cref="EndpointSandbox.IsResolverFileForeign"/>
    public bool IsResolverFileForeign { get; init; }

    /// <inheritdoc cref="EndpointSandbox.HasOwnGateway"/>
    public bool HasOwnGateway { get; init; }
}
