using MeshNet.Actors.Health;
using MeshNet.Daemon.Control;

namespace MeshNet.Daemon.Health;

/// <summary>Decides which of the reported problems a user sees.</summary>
public static class ProblemFilter
{
    /// <summary>Those that have outlasted their delay and that no other explains, the most severe first, and then the notices that repeat none of them.</summary>
    public static ImmutableArray<Problem> Shown(ProblemBoard board, ImmutableArray<ProblemCause> causes)
    {
        ImmutableArray<OpenProblem> reported = board.Read();
        // A cause that is still delayed already hides its effects, or they would show first and then be replaced.
        // A lighter case of its code explains nothing.
        ILookup<(string, Severity), string> subjects =
            reported.ToLookup(open => KindOf(open.Problem.Type), open => open.Problem.Subject);
        ILookup<string, ProblemCause> active = causes.Where(cause => subjects.Contains(KindOf(cause.Cause)))
            .SelectMany(cause => cause.Effects, (cause, effect) => (effect.Code, cause))
            .ToLookup(pair => pair.Code, pair => pair.cause);
        Problem[] lasting = [.. reported.Where(open => open.Age >= open.Problem.Type.Delay).Select(open => open.Problem).Distinct()];
        HashSet<(string, string)> keys = [.. lasting.Select(problem => problem.Key)];
        return
        [
            .. lasting.Concat(board.Notices.Where(notice => !keys.Contains(notice.Key)))
                .Where(problem => !active[problem.Type.Code].Any(cause => Explains(cause, problem)))
                .OrderByDescending(problem => problem.Type.Severity),
        ];

        // A subject such as "web meshnet.allow" is a part of "web".
        bool Explains(ProblemCause cause, Problem effect) => cause.Cause != effect.Type
            && (!cause.IsPerSubject || subjects[KindOf(cause.Cause)].Any(
                subject => $"{effect.Subject} ".StartsWith($"{subject} ", StringComparison.Ordinal)));
    }

    private static (string, Severity) KindOf(ProblemType type) => (type.Code, type.Severity);
}
