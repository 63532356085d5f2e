namespace MeshNet.Daemon.Control;

/// <summary>One cause gives one finding: while <paramref name="Cause"/> is reported, its <paramref name="Effects"/> are not shown.</summary>
public sealed record ProblemCause(ProblemType Cause, ImmutableArray<ProblemType> Effects)
{
    /// <summary>Whether it explains only the effects with its own subject, such as the same host.</summary>
    public bool IsPerSubject { get; init; }
}
