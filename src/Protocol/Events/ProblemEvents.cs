namespace MeshNet.Protocol.Events;

/// <summary>Turns two lists of current problems into events for those that began and ended.</summary>
public static class ProblemEvents
{
    public static IEnumerable<MeshEvent> Between(EventKind began, EventKind ended, ImmutableArray<string> before, ImmutableArray<string> after) =>
        after.Except(before).Select(sentence => new MeshEvent(began, "", sentence))
            .Concat(before.Except(after).Select(sentence => new MeshEvent(ended, "", sentence)));
}
