using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Drains;

/// <summary>Waits until containers of this host can take requests.</summary>
/// <param name="progress">Gets a line whenever a container's state changes.</param>
/// <param name="dockerTimeout">How long Docker may take to answer about a container.</param>
public sealed class ReadinessClient(DaemonClient daemon, TextWriter progress, TimeSpan dockerTimeout)
{
    /// <summary>A container that names no port is ready only at one of these, unless there are none.</summary>
    public ImmutableArray<int> FormerPorts { get; set; } = [];

    /// <exception cref="CliException">There is no such container, or Docker does not answer in time.</exception>
    public Task<ReadinessRow> ReadAsync(string container, CancellationToken cancellation)
    {
        if (container.Trim('.').Length == 0)
        {
            throw new CliException($"'{container}' is not a container's name: see 'docker ps'");
        }

        string path = $"/meshnet/readiness/{Uri.EscapeDataString(container)}";
        return LateAnswers.RetryAsync(
            () => daemon.GetAsync(path, ModelJson.Default.ReadinessRow, cancellation), dockerTimeout, cancellation);
    }

    /// <param name="containers">As they were last seen. A later restart counts as an exit.</param>
    /// <exception cref="CliException">One has exited, or is not ready in time.</exception>
    public async Task<ReadinessRow[]> WaitAsync(
        ReadinessRow[] containers, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        string[] shown = [];
        while (true)
        {
            ReadinessRow[] rows = await ReadRunningAsync(containers, cancellation);
            string[] lines = [.. rows.Select(Describe)];
            Array.ForEach([.. lines.Except(shown)], progress.WriteLine);
            shown = lines;
            if (Array.Find(rows, row => row.State != ReadinessRow.Ready) is not { } late)
            {
                return rows;
            }

            if (Stopwatch.GetElapsedTime(began) >= timeout)
            {
                throw new CliException($"{late.Name} {late.Reason} after {Durations.Format(timeout)}");
            }

            await Task.Delay(DrainClient.PollInterval, cancellation);
        }

        static string Describe(ReadinessRow row) =>
            row.State == ReadinessRow.Ready ? $"{row.Name} {row.Reason}" : $"waiting: {row.Name} {row.Reason}";
    }

    /// <inheritdoc cref="WaitAsync"/>
    public async Task<ReadinessRow[]> ReadRunningAsync(ReadinessRow[] containers, CancellationToken cancellation)
    {
        List<ReadinessRow> rows = [];
        foreach (ReadinessRow former in containers)
        {
            ReadinessRow row = await ReadAsync(former.Id, cancellation);
            rows.Add(row switch
            {
                { State: ReadinessRow.Stopped } => throw new CliException($"{row.Name} {row.Reason}"),
                _ when row.Restarts > former.Restarts => throw new CliException($"{row.Name} has exited"),
                { State: ReadinessRow.Ready, UnnamedPorts: { } open } when !FormerPorts.IsEmpty => Compare(row, open),
                _ => row,
            });
        }

        return [.. rows];
    }

    private ReadinessRow Compare(ReadinessRow row, ImmutableArray<int> open)
    {
        string ports = Printable.List([.. FormerPorts.Order().Select(port => $"{port}/tcp")]);
        return open.Intersect(FormerPorts).Any()
            ? row with { Reason = "names no port, and listens where the old containers do" }
            : row with { State = ReadinessRow.Waiting, Reason = $"does not listen on the former port {ports}" };
    }
}
