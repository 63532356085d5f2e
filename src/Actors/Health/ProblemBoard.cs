using System.Runtime.CompilerServices;

namespace MeshNet.Actors.Health;

/// <summary>
/// The problems that the parts of one daemon report now, and since when. It is not an actor, so that it can be read while actors are stuck.
/// </summary>
public sealed class ProblemBoard
{
    private static readonly ConditionalWeakTable<ActorSystem, ProblemBoard> s_boards = [];

    private readonly Lock _lock = new();
    private readonly ITimeProvider _clock;
    private readonly Dictionary<ProblemReporter, ImmutableArray<(Problem Problem, TimeSpan Since)>> _reports = [];

    private ProblemBoard(ITimeProvider clock) => _clock = clock;

    /// <summary>Every reported problem, including those that are delayed or explained by another.</summary>
    public ImmutableArray<Problem> Reported => [.. Read().Select(open => open.Problem)];

    public static ProblemBoard Of(ActorSystem system) => s_boards.GetValue(system, created => new ProblemBoard(created.Scheduler));

    /// <summary>Sorted by code and subject.</summary>
    public ImmutableArray<OpenProblem> Read()
    {
        lock (_lock)
        {
            TimeSpan now = _clock.MonotonicClock;
            return
            [
                .. _reports.Values.SelectMany(report => report)
                    .OrderBy(entry => entry.Problem.Type.Code, StringComparer.Ordinal)
                    .ThenBy(entry => entry.Problem.Subject, StringComparer.Ordinal)
                    .ThenBy(entry => entry.Since)
                    .Select(entry => new OpenProblem(entry.Problem, now - entry.Since)),
            ];
        }
    }

    internal void Replace(ProblemReporter reporter, ImmutableArray<Problem> problems)
    {
        lock (_lock)
        {
            _reports.Remove(reporter, out ImmutableArray<(Problem Problem, TimeSpan Since)> before);
            if (!problems.IsEmpty)
            {
                TimeSpan now = _clock.MonotonicClock;
                ILookup<(string, string), TimeSpan> since = (before.IsDefault ? [] : before).ToLookup(entry => entry.Problem.Key, entry => entry.Since);
                _reports[reporter] = [.. problems.Select(problem => (problem, since[problem.Key].FirstOrDefault(now)))];
            }
        }
    }
}

/// <param name="Age">How long it has been reported without a break.</param>
public sealed record OpenProblem(Problem Problem, TimeSpan Age);
