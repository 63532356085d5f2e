using Akka.Event;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Tests;

/// <summary>Tests of this repository's actors in virtual time. None of them may be told what it does not understand.</summary>
public abstract class ActorTestKit : DeterministicTestKit
{
    private readonly TestProbe _unhandled;
    private readonly TestProbe _events;
    private string _lastRepair = "";

    protected ActorTestKit()
        : base(Dispatchers.Blocking, Dispatchers.State, Dispatchers.Packets)
    {
        _unhandled = CreateTestProbe();
        Sys.EventStream.Subscribe<UnhandledMessage>(_unhandled.Ref);
        _events = CreateTestProbe();
        Sys.EventStream.Subscribe<MeshEvent>(_events.Ref);
    }

    /// <summary>The messages of the problems that are reported now.</summary>
    protected string[] Problems => [.. Reported().Select(problem => problem.Message)];

    /// <summary>The repairs of a part, and the last one as its event describes it.</summary>
    protected (long Count, string Last) Repairs(string part)
    {
        RunUntilIdle();
        while (_events.HasMessages)
        {
            if (_events.ExpectMsg<MeshEvent>() is { Kind: EventKind.Repaired } repair)
            {
                _lastRepair = repair.Text.Split("repaired: ")[^1];
            }
        }

        return (RepairCounters.Of(Sys).ByPart[part], _lastRepair);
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
