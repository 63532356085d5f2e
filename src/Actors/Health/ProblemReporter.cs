namespace MeshNet.Actors.Health;

/// <summary>How an actor, or any other part of the daemon, reports its current problems. Thread-safe.</summary>
public sealed class ProblemReporter(ActorSystem system)
{
    private readonly ProblemBoard _board = ProblemBoard.Of(system);

    /// <summary>Replaces what this reporter said before, so a problem ends by being left out.</summary>
    public void Report(params IEnumerable<Problem> problems) => _board.Replace(this, [.. problems]);

    /// <summary>Call it when the owner stops, such as in <c>PostStop</c>.</summary>
    public void Clear() => Report();
}
