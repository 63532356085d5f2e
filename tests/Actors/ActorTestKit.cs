using Akka.Event;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Tests;

/// <summary>Tests of this repository's actors in virtual time. None of them may be told what it does not understand.</summary>
public abstract class ActorTestKit : DeterministicTestKit
{
    private readonly TestProbe _unhandled;

    protected ActorTestKit()
        : base(Dispatchers.Blocking, Dispatchers.State, Dispatchers.Packets)
    {
        _unhandled = CreateTestProbe();
        Sys.EventStream.Subscribe<UnhandledMessage>(_unhandled.Ref);
    }

    /// <summary>The messages of the problems that are reported now, without the notice of a repair.</summary>
    protected string[] Problems => [.. Reported().Where(problem => problem.Type != ReconcilerProblems.Repaired).Select(problem => problem.Message)];

    /// <summary>The repairs of a part, and the last one as the notice describes it.</summary>
    protected (long Count, string Last) Repairs(string part)
    {
        string notice = Reported().SingleOrDefault(problem => problem.Type == ReconcilerProblems.Repaired)?.Message ?? "";
        return (RepairCounters.Of(Sys).ByPart[part], notice.Split("the last repair: ")[^1]);
    }

    protected ImmutableArray<Problem> Reported()
    {
        RunUntilIdle();
        return ProblemBoard.Of(Sys).Reported;
    }

    /// <summary>This once it was meant.</summary>
    protected void ExpectUnhandled() => _unhandled.ExpectMsg<UnhandledMessage>();

    protected override void Dispose(bool disposing)
    {
        try
        {
            _unhandled.ExpectNoMsg(TimeSpan.Zero);
        }
        finally
        {
            base.Dispose(disposing);
        }
    }
}
