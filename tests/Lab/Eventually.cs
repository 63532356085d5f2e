using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>Waits for the outside world: polls until an observation is as wanted, and reports the last one when time is up.</summary>
public static class Eventually
{
    private const double PauseMillisecondsMin = 50;
    private const double PauseMillisecondsMax = 500;

    /// <summary>The first observation that satisfies, with the time it took to appear.</summary>
    public static async Task<(T Value, TimeSpan Took)> Becomes<T>(
        string what, Func<Task<T>> observe, Func<T, bool> satisfies, TimeSpan? within = null)
    {
        TimeSpan limit = LabTimeout.With(within ?? TimeSpan.FromSeconds(10));
        Stopwatch clock = Stopwatch.StartNew();
        while (true)
        {
            T? value = await observe();
            if (satisfies(value))
            {
                return (value, clock.Elapsed);
            }

            Assert.True(clock.Elapsed < limit, $"not within {limit.TotalSeconds:0.#} s: {what}; last seen: {value}");

            // Most observations start processes, so a long wait at the shortest pause would take a whole core.
            double pause = Math.Clamp(clock.Elapsed.TotalMilliseconds / 8, PauseMillisecondsMin, PauseMillisecondsMax);
            await Task.Delay(TimeSpan.FromMilliseconds(pause));
        }
    }

    /// <summary>Repeats a command until it succeeds and its output, trimmed, satisfies.</summary>
    public static async Task<string> Prints(
        string what, Func<Task<CommandResult>> command, Func<string, bool> satisfies, TimeSpan? within = null)
    {
        (CommandResult result, _) = await Becomes(what, command, r => r.Ok && satisfies(r.Stdout.Trim()), within);
        return result.Output;
    }
}
