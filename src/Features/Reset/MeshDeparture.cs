using System.Diagnostics;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Features.Reset;

/// <summary>Takes a member out of its mesh before a reset, so that the other hosts get its addresses and do not wait for its vote.</summary>
/// <param name="daemonArguments">For a daemon with these settings: a package manager has stopped the host's own before it purges.</param>
public sealed class MeshDeparture(
    MeshNetSettings settings, IEnumerable<string> daemonArguments, EngineNetworks networks, TextWriter output)
{
    /// <limit of="Hosts" beyond="the host is reset without leaving">Seconds for which <c>reset --leave</c> tries to leave</limit>
    private const int SecondsMax = 30;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TimeToAbort = TimeSpan.FromSeconds(10);

    /// <summary>A failure is printed with its remedy, and the reset goes on.</summary>
    /// <param name="cancellation">Counts only until the first container is disconnected.</param>
    public async Task RunAsync(CancellationToken cancellation)
    {
        using Process? started = DaemonProcess.IsRunning(settings.StateDirectory) ? null : DaemonProcess.Start(daemonArguments);
        using DaemonClient daemon = new(Path.Combine(settings.RunDirectory, OwnSocket.Name));
        StatusReport? status = null;
        try
        {
            EndpointRow[] own = await RetryAsync(
                async limit =>
                {
                    status = await ReadStatusAsync(daemon, limit);
                    return await daemon.GetAsync("/meshnet/endpoints", ModelJson.Default.EndpointRowArray, limit);
                },
                cancellation);
            EndpointRow[] local = [.. own.Where(endpoint => endpoint.Node == status!.Node)];
            await WarnAsync(local, cancellation);
            await ReleaseAsync(daemon, local);
            Answer left = await RetryAsync(limit => LeaveAsync(daemon, limit), CancellationToken.None);

            // The further lines are about networks that the reset removes.
            output.WriteLine(left.Message.Split('\n')[0]);
        }
        catch (CliException failure)
        {
            // A replacement may have this host's name by now, so the command has its id.
            string name = status is { NodeId.Length: > 0 } ? status.NodeId : "NAME";
            output.WriteLine($"this host could not leave its mesh ({failure.Message})");
            string removal = ShellCommand.Of($"meshnet node rm {name} --assert-off");
            TerminalWriter.Unwrapped(output).WriteLine($"after the reset, run this on another host: {removal}");
        }
        finally
        {
            if (started is not null)
            {
                // A host that has left, or is about to be reset, has nothing to save, and the daemon may be stuck in its start.
                started.Kill();
                await started.WaitForExitAsync(CancellationToken.None);
            }
        }
    }

    private static Task<StatusReport> ReadStatusAsync(DaemonClient daemon, CancellationToken cancellation) =>
        daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);

    /// <summary>Containers that still use the mesh by now are attached by label, unknown to Docker.</summary>
    private static async Task<Answer> LeaveAsync(DaemonClient daemon, CancellationToken cancellation)
    {
        if (await ReadStatusAsync(daemon, cancellation) is { State: HostState.Removed })
        {
            return new("this host was removed from its mesh already");
        }

        try
        {
            return await daemon.PostAsync("/meshnet/leave", cancellation);
        }
        catch (CliException refusal) when (refusal.Reason == "in-use")
        {
            await daemon.PostAsync("/meshnet/detach", cancellation);
            throw;
        }
    }

    /// <summary>A daemon that has just started needs a moment to answer, to reach the other hosts, and to learn that containers are gone.</summary>
    private static async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeSpan.FromSeconds(SecondsMax));
        CliException last = new($"there was no answer within {SecondsMax} s");
        try
        {
            while (true)
            {
                try
                {
                    return await request(limit.Token);
                }
                catch (CliException refused)
                {
                    last = refused;
                    await Task.Delay(Pause, limit.Token);
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw last;
        }
    }

    private async Task WarnAsync(EndpointRow[] own, CancellationToken cancellation)
    {
        string[] containers = [.. own.Where(endpoint => endpoint is { IsHost: false, IsClient: false }).Select(endpoint => endpoint.Name).Distinct().Order(StringComparer.Ordinal)];
        if (containers.Length > 0)
        {
            output.WriteLine($"these containers keep running, but are about to be disconnected from the mesh's networks: {KernelResult.Summary(", ", containers)}");
            if (!Console.IsInputRedirected)
            {
                output.WriteLine($"press Ctrl-C within {TimeToAbort.TotalSeconds:0} s to keep them connected");
                await Task.Delay(TimeToAbort, cancellation);
            }
        }
    }

    private async Task ReleaseAsync(DaemonClient daemon, EndpointRow[] own)
    {
        CancellationToken cancellation = CancellationToken.None;
        foreach (string line in await networks.DisconnectAsync(cancellation))
        {
            output.WriteLine(line);
        }

        foreach (string route in own.Where(endpoint => endpoint.IsHost).Select(exposure => $"/meshnet/exposures/{Uri.EscapeDataString(exposure.Network)}")
            .Union(own.Where(endpoint => endpoint.IsClient)
                .Select(client => $"{ClientPaths.Local}/{Uri.EscapeDataString(client.Name)}")))
        {
            output.WriteLine((await RetryAsync(limit => daemon.DeleteAsync(route, limit), cancellation)).Message);
        }
    }
}
