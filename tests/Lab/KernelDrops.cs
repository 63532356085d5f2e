using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>Where the kernel dropped packets, from the trace that <c>tests/run</c> keeps. It covers all labs of the machine.</summary>
internal static class KernelDrops
{
    /// <summary>A packet can wait this long for an ARP answer before it is dropped.</summary>
    private static readonly TimeSpan QueueTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>CLOCK_MONOTONIC, which is also the trace's clock.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>How many packets each kernel function dropped, and why, while packets were sent from one moment to another.</summary>
    public static async Task<string> Between(TimeSpan from, TimeSpan to)
    {
        if (Environment.GetEnvironmentVariable("MESHNET_TESTS_DROPS") is not { Length: > 0 } script)
        {
            return "only tests/run traces where the kernel drops packets";
        }

        CommandResult shown = await Command.Run(script, ["show", Seconds(from), Seconds(to + QueueTimeMax)]);
        return $"the kernel dropped meanwhile, in any namespace:\n{shown.Stdout}{shown.Stderr}";
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.000000", CultureInfo.InvariantCulture);
}
