using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Hosting.Storage;
using Microsoft.Win32.SafeHandles;
using Tmds.Linux;

namespace MeshNet.Features.Reset;

/// <summary>The daemon that holds this host's state directory, if there is one.</summary>
public static class DaemonProcess
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static bool IsRunning(string stateDirectory) => StateLock.Holder(stateDirectory) is not null;

    /// <summary>Starts this program as the daemon, and discards its log.</summary>
    public static Process Start(IEnumerable<string> arguments)
    {
        using SafeFileHandle nowhere = File.OpenNullHandle();
        ProcessStartInfo start = new(Environment.ProcessPath!, ["node", .. arguments])
        {
            StandardOutputHandle = nowhere,
            StandardErrorHandle = nowhere,
        };
        return Process.Start(start)!;
    }

    /// <summary>Sends the daemon SIGTERM, as systemd would, and waits until it has released the state directory.</summary>
    /// <returns>A description of what was done; null if no daemon was running.</returns>
    /// <exception cref="CliException">The daemon cannot be stopped.</exception>
    public static async Task<string?> EndAsync(string stateDirectory, CancellationToken cancellation)
    {
        if (StateLock.Holder(stateDirectory) is not { } process)
        {
            return null;
        }

        Stopwatch waited = Stopwatch.StartNew();
        if (process == 0 || LibC.kill(process, LibC.SIGTERM) != 0)
        {
            throw new CliException($"a daemon is using {stateDirectory} and cannot be stopped from here: stop it first (systemctl stop meshnet)");
        }

        while (StateLock.Holder(stateDirectory) == process)
        {
            if (waited.Elapsed > Timeout)
            {
                throw new CliException($"the daemon, process {process}, is still running {Timeout.TotalSeconds:0} s after it was told to stop: stop it first");
            }

            await Task.Delay(Pause, cancellation);
        }

        return $"stopped the daemon, process {process}";
    }
}
