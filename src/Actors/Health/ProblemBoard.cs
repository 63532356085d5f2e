using System.Runtime.CompilerServices;

namespace MeshNet.Actors.Health;

/// <summary>
/// The problems that the parts of one daemon report now, and since when. It is not an actor, so that it can be read while actors are stuck.
/// </summary>
public sealed class ProblemBoard
{
    public const int NoticesMax = 48;

    public static readonly TimeSpan NoticeLifetime = TimeSpan.FromHours(1);

    private static readonly ConditionalWeakTable<ActorSystem, ProblemBoard> s_boards = [];

    private readonly Lock _lock = new();
    private readonly ITimeProvider _clock;
    private readonly Dictionary<ProblemReporter, ImmutableArray<(Problem Problem, TimeSpan Since)>> _reports = [];
    private readonly List<(Problem Problem, TimeSpan At)> _notices = [];

    private ProblemBoard(ITimeProvider clock) => _clock = clock;

    /// <summary>Every reported problem, including those that are delayed or explained by another.</summary>
    public ImmutableArray<Problem> Reported => [.. Read().Select(open => open.Problem)];

    /// <summary>What was announced within <see cref="NoticeLifetime"/>, oldest first.</summary>
    public ImmutableArray<Problem> Notices
    {
        get
        {
            lock (_lock)
            {
                return [.. _notices.Where(notice => _clock.MonotonicClock < notice.At + NoticeLifetime).Select(notice => notice.Problem)];
            }
        }
    }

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

    /// <summary>Records something that happened once and has no end. It is a notice whatever its type's severity, and a repeated one moves to the end.</summary>
    /// <returns>False if it was there already.</returns>
    public bool Announce(Problem problem)
    {
        Problem notice = problem.AsNotice();
        lock (_lock)
        {
            TimeSpan now = _clock.MonotonicClock;
            _notices.RemoveAll(known => now >= known.At + NoticeLifetime);
            bool isNew = _notices.RemoveAll(known => Repeats(notice, known.Problem)) == 0;
            _notices.Add((notice, now));
            _notices.RemoveRange(0, Math.Max(0, _notices.Count - NoticesMax));
            return isNew;
        }
    }

    /// <summary>Ends notices early, such as those whose subject no longer exists.</summary>
    public void Withdraw(Predicate<Problem> isOver)
    {
        lock (_lock)
        {
            _notices.RemoveAll(known => isOver(known.Problem));
        }
    }

    /// <summary>For a host that is out of its mesh: the notices were about that mesh, and their advice would be wrong in the next one.</summary>
    public void ClearNotices() => Withdraw(_ => true);

    private static bool Repeats(Problem notice, Problem known) => notice == known
        || (notice.Type.KeepsOnlyLatest && (notice.Type.Code, notice.Subject) == (known.Type.Code, known.Subject));

    internal void Replace(ProblemReporter reporter, ImmutableArray<Problem> problems)
    {
        lock (_lock)
        {
            _reports.Remove(reporter, out ImmutableArray<(Problem Problem, TimeSpan Since)> before);
            if (!problems.IsEmpty)
            {
                TimeSpan now = _clock.MonotonicClock;
                ILookup<(string, string), TimeSpan>? since = before.IsDefault ? null : before.ToLookup(entry => entry.Problem.Key, entry => entry.Since);
                _reports[reporter] = ImmutableArray.CreateRange(problems, problem => (problem, since?[problem.Key].FirstOrDefault(now) ?? now));
            }
        }
    }
}

/// <param name="Age">How long it has been reported without a break.</param>
public sealed record OpenProblem(Problem Problem, TimeSpan Age);
