using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Drains;

/// <summary>Drains a host or some of its containers, and waits until their clients have left.</summary>
/// <param name="host">Null for this one.</param>
/// <param name="progress">Gets a line whenever the wait changes.</param>
public sealed class DrainClient(DaemonClient daemon, string? host, TextWriter progress)
{
    internal static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The hosts' DNS servers and proxies follow the mesh's state a moment later.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(1);

    /// <summary>A busy server's number of connections changes at every look.</summary>
    private static readonly TimeSpan s_reportInterval = TimeSpan.FromSeconds(7);

    private string Root => host is null ? "/meshnet" : $"/meshnet/hosts/{Uri.EscapeDataString(host)}";

    public Task<Answer> DrainAsync(DrainRequest request, CancellationToken cancellation) =>
        daemon.PostAsync(PathOf("drain"), request, RequestJson.Default.DrainRequest, cancellation);

    public Task<Answer> ResumeAsync(DrainRequest request, CancellationToken cancellation) =>
        daemon.PostAsync(PathOf("resume"), request, RequestJson.Default.DrainRequest, cancellation);

    /// <summary>Waits until cached names have expired and the connections have ended, or until the timeout.</summary>
    /// <param name="containers">Their ids; none for the whole host.</param>
    /// <param name="check">Runs before each look, and may end the wait by an exception.</param>
    public async Task<DrainOutcome> WaitAsync(
        ImmutableArray<string> containers, TimeSpan timeout, Func<Task>? check, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        TimeSpan reportAt = TimeSpan.Zero;
        while (true)
        {
            await (check?.Invoke() ?? Task.CompletedTask);
            TimeSpan elapsed = Stopwatch.GetElapsedTime(began);
            DrainStatus status = await LateAnswers.RetryAsync(
                () => ReadAsync(containers, cancellation), timeout - elapsed, cancellation);
            string[] awaited = Awaited(status, elapsed);
            if (awaited.Length == 0 || elapsed >= timeout)
            {
                return new(status, string.Join(", ", awaited));
            }

            if (elapsed >= reportAt)
            {
                reportAt = elapsed + s_reportInterval;
                progress.WriteLine($"waiting for {string.Join(", ", awaited)}");
            }

            await Task.Delay(PollInterval, cancellation);
        }
    }

    private static string[] Awaited(DrainStatus status, TimeSpan elapsed)
    {
        TimeSpan cache = TimeSpan.FromSeconds(status.CacheSeconds);
        if (cache > TimeSpan.Zero && elapsed < cache + s_margin)
        {
            return [$"cached names to expire ({Durations.Format(cache)})"];
        }

        IEnumerable<string> containers =
            from one in status.Containers
            where one.NeededFor.IsEmpty && one.Connections != 0
            select one.Connections is { } count ? $"{Count(count)} to {one.Name}" : $"Docker's answer on {one.Name}";
        return status.IngressConnections == 0
            ? [.. containers]
            : [.. containers, $"{Count(status.IngressConnections)} through this host's ingress ports"];

        static string Count(int connections) => connections == 1 ? "1 connection" : $"{connections} connections";
    }

    private string PathOf(string route) => host is null ? $"{Root}/{route}" : $"{Root}/{route}?timeout=30s";

    private async Task<DrainStatus> ReadAsync(ImmutableArray<string> containers, CancellationToken cancellation)
    {
        DrainStatus status = await daemon.GetAsync(PathOf("drain"), ModelJson.Default.DrainStatus, cancellation);
        if (containers.IsEmpty)
        {
            return status.Drain.Length > 0 ? status : throw new CliException($"{status.Host} was resumed meanwhile");
        }

        return status with
        {
            Containers = [.. status.Containers.Where(one => containers.Contains(one.Id))],
            IngressConnections = 0,
        };
    }
}

/// <param name="Status">The last one, with only the containers that were waited for.</param>
/// <param name="Remaining">What was still awaited at the timeout; empty if nothing was.</param>
public sealed record DrainOutcome(DrainStatus Status, string Remaining)
{
    /// <summary>The services whose requests still go to a drained container.</summary>
    public string[] Needed => [.. Status.Containers.SelectMany(one => one.NeededFor).Distinct()];

    /// <summary>A line for each kind of client that has not left.</summary>
    public IEnumerable<string> Exceptions()
    {
        if (Needed.Length > 0)
        {
            yield return $"still served on {Status.Host}, for lack of another container: {string.Join(", ", Needed)}";
        }

        if (!Status.OlderHosts.IsEmpty)
        {
            yield return $"clients on {Printable.List(Status.OlderHosts)} ignore a drain until meshnet is upgraded";
        }
    }
}
