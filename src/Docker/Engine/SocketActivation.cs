namespace MeshNet.Docker.Engine;

/// <summary>
/// Detects whether connecting to Docker's socket would make systemd start dockerd, undoing <c>systemctl stop docker</c>. That is the case while systemd holds
/// the listening socket and dockerd does not: dockerd closes its copy as the first step of a shutdown, long before it exits.
/// </summary>
/// <param name="proc">Where procfs is.</param>
public sealed class SocketActivation(string socketPath, string proc = "/proc")
{
    /// <summary>Podman's service is meant to be started by its clients, and has another name.</summary>
    private const string DockerSocket = "docker.sock";

    /// <summary>The flags of a listening socket in /proc/net/unix.</summary>
    private const string Listening = "00010000";

    private volatile Descriptor? _engine;

    /// <summary>Also false if it cannot be determined, so that the connection is attempted.</summary>
    public bool WouldStartEngine()
    {
        if (_engine is { } known && TargetOf(known.Path) == known.Target)
        {
            return false;
        }

        try
        {
            if (File.ReadAllText($"{proc}/1/comm").Trim() != "systemd" || Listener() is not { } listener || Find($"{proc}/1", listener) is null)
            {
                return false;
            }

            _engine = Directory.EnumerateDirectories(proc).Where(IsDocker).Select(process => Find(process, listener)).FirstOrDefault(found => found is not null);
            return _engine is null;
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>The listening socket's link target in /proc/PID/fd. Symlinks are resolved, since /var/run points to /run.</summary>
    private string? Listener() => (
        from line in File.ReadLines($"{proc}/net/unix")
        where line.EndsWith($"/{DockerSocket}", StringComparison.Ordinal)
        let fields = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries)
        where fields.Length == 8 && fields[3] == Listening && Resolve(fields[7]) == Resolve(socketPath)
        select $"socket:[{fields[6]}]").FirstOrDefault();

    private static string Resolve(string path)
    {
        if (Path.GetDirectoryName(path) is not { Length: > 0 } parent)
        {
            return path;
        }

        string directory = Resolve(parent);
        FileInfo file = new(Path.Combine(directory, Path.GetFileName(path)));
        return file.LinkTarget is not null && file.ResolveLinkTarget(returnFinalTarget: true) is { } target ? Resolve(target.FullName) : file.FullName;
    }

    /// <summary>Distributions call it dockerd, dockerd-current or .dockerd-wrapped.</summary>
    private static bool IsDocker(string process)
    {
        try
        {
            return int.TryParse(Path.GetFileName(process), NumberStyles.None, CultureInfo.InvariantCulture, out _)
                && File.ReadAllText($"{process}/comm").Contains("docker", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The process has just exited.
            return false;
        }
    }

    private static Descriptor? Find(string process, string target)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"{process}/fd").FirstOrDefault(path => TargetOf(path) == target) is { } found ? new(found, target) : null;
        }
        catch (IOException)
        {
            // The process has just exited.
            return null;
        }
    }

    private static string? TargetOf(string link)
    {
        try
        {
            return new FileInfo(link).LinkTarget;
        }
        catch (IOException)
        {
            // The descriptor has just been closed.
            return null;
        }
    }

    private sealed record Descriptor(string Path, string Target);
}
