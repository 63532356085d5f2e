namespace MeshNet.Actors.Docker.Mirror;

/// <summary>One step towards reconciling the engine's networks with the mesh's.</summary>
public closed record MirrorStep
{
    private MirrorStep()
    {
    }

    /// <summary>Identifies the network. Steps with the same key are mutually exclusive.</summary>
    public abstract string Key { get; }

    /// <summary>The network's name, for display.</summary>
    public abstract string Name { get; }

    internal static string KeyOf(NetworkId network) => $"mesh {network}";

    internal static string KeyOf(string engineNetworkId) => $"engine {engineNetworkId}";

    /// <summary>The problem that a failure of this step amounts to.</summary>
    /// <param name="foreign">A network of another driver with the same name.</param>
    internal Problem Failure(string reason, EngineNetwork? foreign) => this switch
    {
        Create when foreign is { } other => DockerProblems.NetworkNameTaken.Raise(
            Name, (network: Name, driver: other.Driver, id: ShortId(other))),
        Create when reason.Contains(DockerProblems.NeedsIpv4, StringComparison.Ordinal) =>
            DockerProblems.NetworkRefused.Raise(Name, (network: Name, error: reason)).AsNotice(),
        Remove(var engine) => DockerProblems.NetworkNotRemoved.Raise(Name, (network: Name, error: reason, id: ShortId(engine))),
        Evict(var engine, var cause, _) => DockerProblems.NetworkNotEvicted.Raise(Name, (cause, error: reason, id: ShortId(engine))),
        Discard(var engine, var conflict) =>
            DockerProblems.NetworkStray.Raise(Name, (network: Name, error: $"{conflict}. It cannot be removed, because it is in use: {reason}", id: ShortId(engine))),
        RegisterIpamOnly(var engine) => DockerProblems.IpamRefused.Raise(Name, (network: Name, error: reason, id: ShortId(engine))),
        Announce(var engine) => DockerProblems.NetworkStray.Raise(Name, (network: Name, error: reason, id: ShortId(engine))),
        Rebind(var engine, _) => DockerProblems.NetworkStray.Raise(Name, (network: Name, error: reason, id: ShortId(engine))),
        Create => DockerProblems.NetworkRefused.Raise(Name, (network: Name, error: reason)),
    };

    private static string ShortId(EngineNetwork network) => EndpointRecord.ShortId(network.Id);

    /// <summary>Create the mesh's network in the engine.</summary>
    public sealed record Create(NetworkId Network, EngineNetworkSpec Spec) : MirrorStep
    {
        public override string Key => KeyOf(Network);

        public override string Name => Spec.Name;
    }

    /// <summary>Remove the engine's network because the mesh's is closed.</summary>
    public sealed record Remove(EngineNetwork Engine) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Remove an unused network in favour of the winner of its name (R16), or of its own mirror (R15).</summary>
    /// <param name="Cause">Why it must be removed.</param>
    /// <param name="Outcome">The consequence, reported afterwards.</param>
    public sealed record Evict(EngineNetwork Engine, string Cause, string Outcome) : MirrorStep
    {
        public bool HasLostName { get; init; }

        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Report the name of a user-created network to the mesh.</summary>
    public sealed record Announce(EngineNetwork Engine) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Register an IPAM-only network with the mesh.</summary>
    public sealed record RegisterIpamOnly(EngineNetwork Engine) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Bind the engine's network to the matching mesh network.</summary>
    public sealed record Rebind(EngineNetwork Engine, NetworkId Network) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Remove a user-created network that lost a name race with another host, unless it is in use.</summary>
    /// <param name="Reason">The mesh's message about the conflict.</param>
    public sealed record Discard(EngineNetwork Engine, string Reason) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }
}

/// <summary>The engine's calls for the network will be recognised.</summary>
internal sealed record MirrorExpected(MirrorStep.Create Step);

/// <summary>The engine's network can be removed.</summary>
internal sealed record MirrorRetired(MirrorStep Step, string EngineNetworkId);

/// <param name="Conflict">See <see cref="NetworkBound.Conflict"/>.</param>
internal sealed record MirrorDone(MirrorStep Step, string? Conflict = null);

internal sealed record MirrorFailed(MirrorStep Step, string Reason, bool IsQuarantined = false);

/// <summary>The engine does not have the network any more.</summary>
internal sealed record MirrorGone(MirrorStep Step, string EngineNetworkId);

/// <summary>The sync state of one network between the mesh and the local engine.</summary>
/// <param name="EngineNetworkId">The engine's id of it; empty while the engine has none.</param>
/// <param name="Error">Why they differ; empty if they match or are about to.</param>
public sealed record MirrorStatus(string Name, string EngineNetworkId, string Error);
