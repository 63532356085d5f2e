using System.Collections.Concurrent;
using System.Diagnostics;
using MeshNet.Simulation.Runs;

namespace MeshNet.Simulation.Coincidences;

/// <summary>Selects coincidences by name, and runs them side by side.</summary>
internal static class Enumeration
{
    private const int CasesPerLine = 500;

    public static List<Coincidence> Select(string[] texts, int? sample, ulong seed)
    {
        List<Coincidence> cases = [.. Coincidence.All.Where(one => texts.Any(text => Matches(one, text)))];
        new SplitMix64(seed).Shuffle(cases);
        return [.. cases.Take(sample ?? cases.Count)];
    }

    /// <returns>The exit code.</returns>
    public static int Run(List<Coincidence> cases, int jobs, bool traces, TextWriter output)
    {
        if (cases.Count == 0)
        {
            output.WriteLine($"no coincidence is selected; a name looks like '{Coincidence.All.First()}'");
            return 2;
        }

        Stopwatch clock = Stopwatch.StartNew();
        int done = 0;
        int failures = 0;
        ParallelOptions options = new() { MaxDegreeOfParallelism = Math.Max(1, jobs) };
        Parallel.ForEach(Partitioner.Create(cases, loadBalance: true), options, one =>
        {
            if (FindViolation(one, traces ? output.WriteLine : null) is { } violation)
            {
                Interlocked.Increment(ref failures);
                output.WriteLine($"{one} {violation}");
            }

            if (Interlocked.Increment(ref done) % CasesPerLine == 0)
            {
                output.WriteLine($"{done} of {cases.Count} are done");
            }
        });
        output.WriteLine(
            $"{cases.Count} of {Coincidence.All.Count()} coincidences in {clock.Elapsed.TotalSeconds:F0} s: "
            + $"{failures} break an invariant");
        return failures == 0 ? 0 : 1;
    }

    public static string? FindViolation(Coincidence coincidence, Action<string>? trace = null) => OwnThread.Run(() =>
    {
        try
        {
            new CoincidenceRun(coincidence, trace).Play();
            return null;
        }
        catch (Violation violation)
        {
            return violation.Summary;
        }
    });

    private static bool Matches(Coincidence coincidence, string text) =>
        text == "all" || coincidence.ToString().Contains(text, StringComparison.Ordinal);
}
