using System.Diagnostics;
using MeshNet.Contracts;

namespace MeshNet.Cli.Drains;

/// <summary>The daemon waits only seconds for Docker, an actor or another host. A command may have more time.</summary>
internal static class LateAnswers
{
    /// <summary>Repeats a request that only reads, for as long as the daemon answers that it has timed out.</summary>
    /// <exception cref="CliException">It has failed otherwise, or still times out after the timeout.</exception>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> read, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return await read();
            }
            catch (CliException late) when (late.Reason == "timeout" && Stopwatch.GetElapsedTime(began) < timeout)
            {
                await Task.Delay(DrainClient.PollInterval, cancellation);
            }
        }
    }
}
