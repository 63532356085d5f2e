namespace MeshNet.Actors.Docker.Mirror;

/// <summary>One step towards reconciling the engine's networks with the mesh's.</summary>
public abstract record MirrorStep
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

    /// <summary>The error message for a failure of this step.</summary>
    /// <param name="namesake">A network of another driver with the same name.</param>
    internal string FailureMessage(string reason, EngineNetwork? namesake) => this switch
    {
        Create when namesake is { } other =>
            $"network {Name} is missing in Docker on this host, because a network with driver {other.Driver} has that name: "
            + $"remove that one with 'docker network rm {other.Id[..12]}', or the mesh's with 'meshnet network rm {ShellCommand.Word(Name)}'",
        Create => $"network {Name} cannot be created in Docker on this host: {reason}",
        Remove => $"network {Name} was deleted but still exists in Docker on this host: {reason}",
        Evict path => $"{path.Cause}: it must be removed from Docker on this host, but is in use: {reason}",
        Discard(_, var conflict) => $"network {Name} on this host is not part of the mesh: {conflict}. "
            + $"It cannot be removed, because it is in use: {reason}",
        RegisterIpamOnly => $"network {Name} on this host gets no addresses from meshnet: {reason}",
        _ => $"network {Name} on this host is not part of the mesh: {reason}",
    };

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
        /// <summary>What is reported when it is done.</summary>
        public string Reason => $"{Cause}: {Outcome}";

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

internal sealed record MirrorDone(MirrorStep Step);

internal sealed record MirrorFailed(MirrorStep Step, string Reason);

/// <summary>The engine does not have the network any more.</summary>
internal sealed record MirrorGone(MirrorStep Step, string EngineNetworkId);

/// <summary>The sync state of one network between the mesh and the local engine.</summary>
/// <param name="EngineNetworkId">The engine's id of it; empty while the engine has none.</param>
/// <param name="Error">Why they differ; empty if they match or are about to.</param>
public sealed record MirrorStatus(string Name, string EngineNetworkId, string Error);
