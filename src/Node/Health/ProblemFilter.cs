using MeshNet.Actors.Health;

namespace MeshNet.Node.Health;

/// <summary>Decides which of the reported problems a user sees.</summary>
public static class ProblemFilter
{
    /// <summary>Those that have outlasted their delay and that no other explains, the most severe first.</summary>
    public static ImmutableArray<Problem> Shown(ImmutableArray<OpenProblem> reported, ImmutableArray<ProblemCause> causes)
    {
        // A cause that is still delayed already hides its effects, or they would show first and then be replaced.
        ILookup<string, string> subjects = reported.ToLookup(open => open.Problem.Type.Code, open => open.Problem.Subject);
        return
        [
            .. reported.Where(open => open.Age >= open.Problem.Type.Delay)
                .Select(open => open.Problem)
                .Where(problem => !causes.Any(cause => cause.Effects.Contains(problem.Type)
                    && subjects[cause.Cause.Code].Any(subject => !cause.IsPerSubject || subject == problem.Subject)))
                .Distinct()
                .OrderByDescending(problem => problem.Type.Severity),
        ];
    }
}
