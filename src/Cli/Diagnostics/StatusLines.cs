using MeshNet.Contracts;

namespace MeshNet.Cli.Diagnostics;

/// <summary>
/// Writes the lines of <c>meshnet status</c>. Its lists grow with the host's containers and networks, and would push
/// the problems off the screen, so for a person a long list is summed up.
/// </summary>
/// <param name="isAbridged">If not, every item gets its line.</param>
internal sealed class StatusLines(TextWriter output, bool isAbridged)
{
    public const string FullOption = "--full";

    /// <limit of="Hosts" beyond="summed up, except with `--full`">Items of one kind in status on a terminal</limit>
    private const int ItemsMax = 3;

    private bool _hasOmitted;

    public void Line(string label, string value) => output.WriteLine($"{label + ":",-12}{value}");

    /// <param name="summary">Stands for all of the items.</param>
    public void List(string label, string[] items, string summary)
    {
        foreach (string item in Omits(items.Length) ? [summary] : items)
        {
            Line(label, item);
        }
    }

    /// <summary>Every kind of problem is shown, and of a frequent kind the first one.</summary>
    public IEnumerable<(T Item, string Text)> Problems<T>(IEnumerable<T> items, Func<T, ProblemDetail> problemOf)
    {
        ILookup<string, T> kinds = items.ToLookup(item => problemOf(item).Code);
        HashSet<string> seen = [];
        foreach (T item in items)
        {
            ProblemDetail problem = problemOf(item);
            int count = kinds[problem.Code].Count();
            if (problem.Code.Length == 0 || !Omits(count))
            {
                yield return (item, $"{problem}");
            }
            else if (seen.Add(problem.Code))
            {
                yield return (item, $"{problem}, and {count - 1} more of this kind");
            }
        }
    }

    /// <summary>Of many notices, one of each of the first kinds is shown, and the rest are counted by code.</summary>
    /// <param name="hasProblems">Then all of them are counted, because each one wraps over several lines.</param>
    /// <param name="print">Writes a notice that is shown.</param>
    public void Notices(ImmutableArray<ProblemDetail> notices, bool hasProblems, Action<ProblemDetail> print)
    {
        int kindsShown = hasProblems ? 0 : ItemsMax - 1;
        ProblemDetail[] shown = Omits(notices.Length)
            ? [.. notices.DistinctBy(notice => notice.Code).Take(kindsShown)]
            : [.. notices];
        Array.ForEach(shown, print);
        if (shown.Length < notices.Length)
        {
            IEnumerable<string> counts =
                from kind in notices.CountBy(notice => notice.Code)
                let rest = kind.Value - shown.Count(notice => notice.Code == kind.Key)
                where rest > 0
                select $"{rest} {kind.Key}".TrimEnd();
            Line("notice", $"not shown: {string.Join(", ", counts)}");
        }
    }

    /// <summary>Says how to see what was left out, if anything was.</summary>
    public void End()
    {
        if (_hasOmitted)
        {
            output.WriteLine($"Long lists are summed up: {FullOption} shows everything.");
        }
    }

    private bool Omits(int count)
    {
        bool omits = isAbridged && count > ItemsMax;
        _hasOmitted |= omits;
        return omits;
    }
}
