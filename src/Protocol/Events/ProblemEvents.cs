namespace MeshNet.Protocol.Events;

/// <summary>What is wrong stands as a sentence for as long as it lasts: events tell when it came and when it went.</summary>
public static class ProblemEvents
{
    public static IEnumerable<MeshEvent> Between(EventKind began, EventKind ended, ImmutableArray<string> before, ImmutableArray<string> after) =>
        after.Except(before).Select(sentence => new MeshEvent(began, "", sentence))
            .Concat(before.Except(after).Select(sentence => new MeshEvent(ended, "", sentence)));
}
