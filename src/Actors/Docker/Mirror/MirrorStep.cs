namespace MeshNet.Actors.Docker.Mirror;

/// <summary>One thing to do so that the engine's networks and the mesh's come to agree.</summary>
public abstract record MirrorStep
{
    private MirrorStep()
    {
    }

    /// <summary>What the step is about: two steps of one key exclude each other.</summary>
    public abstract string Key { get; }

    /// <summary>The network's name, for people.</summary>
    public abstract string Name { get; }

    internal static string KeyOf(NetworkId network) => $"mesh {network}";

    internal static string KeyOf(string engineNetworkId) => $"engine {engineNetworkId}";

    /// <summary>What is wrong after it has failed, as a sentence.</summary>
    /// <param name="namesake">The engine's network of another driver that has the name.</param>
    internal string Complaint(string reason, EngineNetwork? namesake) => this switch
    {
        Create when namesake is { } other =>
            $"network {Name} is missing in this host's engine, because a network with driver {other.Driver} has that name: "
            + $"remove that one with 'docker network rm {other.Id[..12]}', or the mesh's with 'meshnet network rm {ShellCommand.Word(Name)}'",
        Create => $"network {Name} cannot be made in this host's engine: {reason}",
        Remove => $"network {Name} was deleted but is still in this host's engine: {reason}",
        GiveWay path => $"{path.Cause}: it has to go from this host's engine, but is in use: {reason}",
        Discard(_, var conflict) => $"network {Name} in this host's engine is not part of the mesh: {conflict}. "
            + $"It cannot be removed, because it is in use: {reason}",
        Lodge => $"network {Name} in this host's engine gets no addresses from meshnet: {reason}",
        _ => $"network {Name} in this host's engine is not part of the mesh: {reason}",
    };

    /// <summary>Make the mesh's network in the engine.</summary>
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

    /// <summary>Remove an empty network for one with the better claim to its name (R16), or for its own mirror (R15).</summary>
    /// <param name="Cause">Why, as a sentence.</param>
    /// <param name="Outcome">What follows from it once it is done.</param>
    public sealed record GiveWay(EngineNetwork Engine, string Cause, string Outcome) : MirrorStep
    {
        /// <summary>What is reported when it is done.</summary>
        public string Reason => $"{Cause}: {Outcome}";

        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Tell the mesh the name of a network that a user made in the engine.</summary>
    public sealed record Announce(EngineNetwork Engine) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Tell the mesh of another driver's network whose addresses come from us.</summary>
    public sealed record Lodge(EngineNetwork Engine) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Tie the engine's network to the mesh's that it equals.</summary>
    public sealed record Rebind(EngineNetwork Engine, NetworkId Network) : MirrorStep
    {
        public override string Key => KeyOf(Engine.Id);

        public override string Name => Engine.Name;
    }

    /// <summary>Remove a network that a user made while another host made one of the same name, unless it is in use.</summary>
    /// <param name="Reason">The mesh's sentence about the conflict.</param>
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

/// <summary>How one network stands between the mesh and the local engine.</summary>
/// <param name="EngineNetworkId">The engine's id of it; empty while the engine has none.</param>
/// <param name="Error">Why the two do not agree, as a sentence; empty when they do or are about to.</param>
public sealed record MirrorStatus(string Name, string EngineNetworkId, string Error);
