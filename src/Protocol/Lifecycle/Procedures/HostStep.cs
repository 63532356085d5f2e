namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>What a <see cref="HostProcedure"/> asks of the daemon or the simulator.</summary>
public closed record HostStep
{
    /// <summary>Commits these rows, and then a new identity.</summary>
    public sealed record CreateIdentity(ImmutableArray<StoreWrite> Rows) : HostStep;

    /// <summary>Replaces the identity and the mesh's state in one commit, and keeps the mesh's key.</summary>
    public sealed record ChangeIdentity(FormerSelf Former) : HostStep;

    /// <summary>Starts the actors with the stored identity. Answer: false if there is none.</summary>
    public sealed record Start : HostStep;

    /// <summary>Stops the actors, if they run.</summary>
    /// <param name="IsRestart">A <see cref="Start"/> follows, so the host does not leave its mesh.</param>
    public sealed record Shutdown(bool IsRestart = false) : HostStep;

    public sealed record Commit(StoreWrite Row) : HostStep;

    /// <summary>Keeps the host from joining again by itself, through its seeds.</summary>
    public sealed record EndBootstrap : HostStep;

    /// <summary>Erases the identity and all of the mesh's state.</summary>
    public sealed record Erase : HostStep;

    public sealed record AskMesh(IMeshRequest Request, TimeSpan Timeout) : HostStep;

    public sealed record AskMembership(object Request, TimeSpan Timeout) : HostStep;

    /// <summary>Answer: the <see cref="HostStanding"/> after this delay.</summary>
    public sealed record ReadStanding(TimeSpan Delay) : HostStep;

    /// <summary>Answer: whether the address accepts a TCP connection.</summary>
    public sealed record Connect(IPEndPoint Address) : HostStep;

    /// <summary>Answer: a sentence on why the address may not have answered.</summary>
    public sealed record ExplainSilence(IPEndPoint Address) : HostStep;

    public sealed record Warn(string Text) : HostStep;
}

/// <summary>The answer to a step that was refused, timed out or threw. A procedure yields one to fail.</summary>
public sealed record StepFailure(string Reason, RefusalCode Code) : HostStep
{
    public Exception? Cause { get; init; }

    /// <summary>The client has gone, or the daemon is stopping.</summary>
    public bool IsInterruption => Cause is OperationCanceledException;
}
