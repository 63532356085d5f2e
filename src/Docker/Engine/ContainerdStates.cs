namespace MeshNet.Docker.Engine;

/// <summary>Finds containerd's state directories, which follow dockerd's <c>exec-root</c>.</summary>
internal static class ContainerdStates
{
    private const string SocketName = "/containerd.sock";
    private const string SocketTable = "/proc/net/unix";

    /// <summary>Each costs a few inotify watches.</summary>
    private const int SocketsMax = 8;

    /// <summary>The given directories, and those of every containerd that listens now.</summary>
    /// <exception cref="IOException">The kernel's socket table cannot be read.</exception>
    public static IEnumerable<string> Find(IEnumerable<string> usual) => usual.Union(BesideSockets(File.ReadLines(SocketTable)));

    /// <summary>The system's containerd keeps its state beside its socket, and one that dockerd has started keeps it in the subdirectory <c>daemon</c>.</summary>
    /// <param name="sockets">Lines of /proc/net/unix, whose last field is the path.</param>
    internal static IEnumerable<string> BesideSockets(IEnumerable<string> sockets) => sockets
        .Where(line => line.EndsWith(SocketName, StringComparison.Ordinal))
        .Select(line => line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries)[^1][..^SocketName.Length])
        .Where(directory => directory.StartsWith('/'))
        .Select(directory => directory.StartsWith("/var/run/", StringComparison.Ordinal) ? directory["/var".Length..] : directory)
        .Distinct()
        .Take(SocketsMax)
        .SelectMany(directory => new[] { directory, $"{directory}/daemon" });
}
