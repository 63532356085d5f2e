namespace MeshNet.Simulation.Coincidences;

/// <summary>Commands that run one after the other. Independent ones share a history, which is what costs.</summary>
internal sealed record Procedure(string Name, params OperatorCommand[] Commands)
{
    /// <summary>The target is no member afterwards, so nothing is promised to it.</summary>
    public bool EndsTarget { get; init; }

    /// <summary>The target is the only open host.</summary>
    public bool LosesServer { get; init; }

    public bool NeedsNat { get; init; }

    /// <summary>Both ends of a path must act, so packets may be lost until both have heard.</summary>
    public bool ChangesPaths { get; init; }

    /// <summary>The mesh is as 0.2.0 founded it: its token is its key.</summary>
    public bool IsLegacyMesh { get; init; }
}

/// <summary>One command, and how to see its effect.</summary>
/// <param name="Run">Returns false if the command is refused.</param>
/// <param name="IsInForce">Whether a host with a running daemon shows the effect.</param>
internal sealed record OperatorCommand(
    string Name, Func<OperatedMesh, bool> Run, Func<OperatedMesh, Host, bool> IsInForce)
{
    /// <summary>Runs before any incident.</summary>
    public Action<OperatedMesh>? Prepare { get; init; }

    public Lifetime Lifetime { get; init; }

    /// <summary>Whether a host's report names a host that lacks the effect (I10); null if it need not.</summary>
    public Func<OperatedMesh, KeyReport, Host, bool>? Reports { get; init; }

    /// <summary>Further checks on each host where the command is in force, with or without a daemon.</summary>
    public Action<OperatedMesh, Host>? Check { get; init; }

    /// <summary>The last checks and steps, once all hosts are back and agree.</summary>
    public Action<OperatedMesh>? Finish { get; init; }
}

internal enum Lifetime
{
    /// <summary>In force on the author at once. No host forgets it, and all get it if one has it (I15).</summary>
    Permanent,

    /// <summary>In force on all hosts once all are back. If the author is gone by then, the hosts only agree.</summary>
    Eventual,

    /// <summary>In force on the author at once, and on all hosts later, for as long as the author stays.</summary>
    WithAuthor,

    /// <summary>A setting, which is in force wherever a daemon runs, whether or not it reaches a peer.</summary>
    Setting,
}
