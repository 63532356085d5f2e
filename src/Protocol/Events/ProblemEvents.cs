namespace MeshNet.Protocol.Events;

/// <summary>Turns two lists of current problems into events for those that began and ended. A changed message alone is no event.</summary>
public static class ProblemEvents
{
    public static IEnumerable<MeshEvent> Between(EventKind began, EventKind ended, ImmutableArray<Problem> before, ImmutableArray<Problem> after) =>
        Missing(began, after, before).Concat(Missing(ended, before, after));

    private static IEnumerable<MeshEvent> Missing(EventKind kind, ImmutableArray<Problem> these, ImmutableArray<Problem> from)
    {
        HashSet<(string, string)> keys = [.. from.Select(problem => problem.Key)];
        return these.Where(problem => !keys.Contains(problem.Key)).Select(problem => new MeshEvent(kind, problem.Subject, problem.ToString()) { Code = problem.Type.Code });
    }
}
