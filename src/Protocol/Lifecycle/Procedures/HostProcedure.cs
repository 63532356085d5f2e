namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>
/// A command that changes who is in a mesh, as a sequence of steps without I/O. The daemon and the simulator execute
/// the same steps, so every timeout and rollback is simulated.
/// </summary>
public abstract class HostProcedure
{
    private IEnumerator<HostStep>? _steps;

    /// <summary>Once it is set, the remaining steps clean up, and must not be interrupted.</summary>
    public StepFailure? Failure { get; protected set; }

    /// <summary>The answer to the last step.</summary>
    protected object? Answer { get; private set; }

    protected TimeSpan Now { get; private set; }

    /// <param name="answer">To the last step; null before the first.</param>
    /// <returns>The step to execute; null at the end.</returns>
    public HostStep? Advance(object? answer, TimeSpan now)
    {
        Answer = answer;
        Now = now;
        if (Failure is null && answer is StepFailure failure)
        {
            Failure = failure;
            _steps = Recover(failure).GetEnumerator();
        }

        _steps ??= Run().GetEnumerator();
        HostStep? next = _steps.MoveNext() ? _steps.Current : null;
        return next is StepFailure ? Advance(next, now) : next;
    }

    /// <summary>It is not continued after a step has failed.</summary>
    protected abstract IEnumerable<HostStep> Run();

    /// <summary>Follows the first failure. Later failures are only answers.</summary>
    protected virtual IEnumerable<HostStep> Recover(StepFailure failure) => [];
}

/// <summary>The timeouts of the procedures.</summary>
public record ProcedureTimes
{
    /// <summary>For one answer of an actor, which may have to ask other hosts.</summary>
    public TimeSpan Answer { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>For the mesh's state to arrive after a join.</summary>
    public TimeSpan Sync { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>For each step of rolling back a failed join.</summary>
    public TimeSpan TakeBack { get; init; } = TimeSpan.FromSeconds(5);
}
