using System.Diagnostics;
using MeshNet.Actors.Dns;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using static Tmds.Linux.LibC;

namespace MeshNet.Dns;

/// <summary>Opens a sandbox's network namespace by its path.</summary>
internal static class SandboxNamespace
{
    /// <summary>A watched directory may be replaced, and then no event comes.</summary>
    private static readonly TimeSpan s_watchTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until the file is there and a namespace is mounted on it.</summary>
    /// <exception cref="SandboxGoneException">The timeout expired.</exception>
    /// <exception cref="IOException">The file is there, but the mount is out of reach.</exception>
    public static async Task<NetworkNamespace> OpenAsync(string path, SandboxWatch watch, TimeSpan timeout, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        long began = Stopwatch.GetTimestamp();
        try
        {
            while (true)
            {
                if (TryOpen(path) is { } found)
                {
                    return found;
                }

                // The mount follows the file at once, and has no event. A dockerd with its own mounts may see another directory at this path.
                if (!EngineMounts.OfThisHost.AreSeparate && Path.GetDirectoryName(path) is { } directory && watch.NextFileIn(directory) is { } file && !File.Exists(path))
                {
                    await Task.WhenAny(file, Task.Delay(s_watchTimeout, limit.Token)).Unwrap();
                    began = Stopwatch.GetTimestamp();
                }
                else
                {
                    await Task.Delay(StartPause.After(Stopwatch.GetElapsedTime(began)), limit.Token);
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested && File.Exists(path))
        {
            throw new IOException(
                $"serve DNS in {path}: the file holds no network namespace. If dockerd has its own mount namespace, meshnet must run in the same PID namespace as dockerd");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new SandboxGoneException(
                $"serve DNS in {path}: no network namespace appeared there within {timeout.TotalSeconds} s; did the container start?");
        }
    }

    public static bool Exists(string path) => EngineMounts.OfThisHost.Translate(path).Prepend(path).Any(File.Exists);

    /// <summary>Whether the path still refers to the same namespace; also true if that cannot be determined now.</summary>
    public static bool IsStill(string path, ulong inode)
    {
        try
        {
            using NetworkNamespace? found = TryOpen(path);
            // While a dockerd with its own mounts is down, only the file shows that it has not removed the sandbox.
            return found is null ? EngineMounts.OfThisHost.AreSeparate && File.Exists(path) : found.Inode == inode;
        }
        catch (SystemCallException)
        {
            // For instance no free descriptors, which says nothing about the sandbox.
            return true;
        }
    }

    private static NetworkNamespace? TryOpen(string path) =>
        TryOpenHere(path) ?? EngineMounts.OfThisHost.Translate(path).Select(TryOpenHere).FirstOrDefault(found => found is not null);

    private static NetworkNamespace? TryOpenHere(string path)
    {
        // Avoids an exception while Docker has not created the file yet.
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return NetworkNamespace.Open(path);
        }
        catch (SystemCallException exception) when (exception.Errno == EINVAL || exception.Errno == ENOENT || exception.Errno == ESRCH)
        {
            return null;
        }
    }
}
