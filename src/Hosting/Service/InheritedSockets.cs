using System.Text;
using Tmds.Linux;

namespace MeshNet.Hosting.Service;

/// <summary>
/// Listening sockets from socket activation, as in sd_listen_fds(3): LISTEN_FDS descriptors starting at 3, meant for the process LISTEN_PID. The parent keeps
/// them open, so while the daemon is down dockerd's calls wait in the backlog instead of failing after 15 s.
/// </summary>
public static class InheritedSockets
{
    private const int FirstDescriptor = 3;
    private const int MaxDescriptors = 16_384;

    /// <summary>The size of sun_family, which precedes the path in sockaddr_un.</summary>
    private const int FamilyBytes = 2;

    /// <summary>The descriptor that listens on <paramref name="path"/>, or null when none was handed over.</summary>
    public static int? Find(string path) => Find(path, Environment.GetEnvironmentVariable, Environment.ProcessId);

    /// <param name="path">The socket's path.</param>
    /// <param name="variable">Looks an environment variable up.</param>
    /// <param name="processId">This process.</param>
    public static int? Find(string path, Func<string, string?> variable, int processId) =>
        All(variable, processId).Where(one => PathOf(one.Descriptor) == Path.GetFullPath(path)).Select(one => (int?)one.Descriptor).FirstOrDefault();

    /// <summary>Every descriptor that was handed over, with its name in LISTEN_FDNAMES or an empty one.</summary>
    public static IEnumerable<(int Descriptor, string Name)> All(Func<string, string?> variable, int processId)
    {
        string[] names = (variable("LISTEN_FDNAMES") ?? "").Split(':');
        int count = Number(variable("LISTEN_PID")) == processId ? Math.Min(Number(variable("LISTEN_FDS")), MaxDescriptors) : 0;
        return Enumerable.Range(0, count).Select(index => (FirstDescriptor + index, names.ElementAtOrDefault(index) ?? ""));
    }

    /// <summary>The first descriptor, wherever it listens, or null when none was handed over.</summary>
    public static int? First() => All(Environment.GetEnvironmentVariable, Environment.ProcessId).Select(one => (int?)one.Descriptor).FirstOrDefault();

    private static int Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : 0;

    /// <summary>Calls getsockname directly: a .NET Socket wrapped around the descriptor would shut it down on dispose.</summary>
    private static unsafe string? PathOf(int descriptor)
    {
        sockaddr_un address;
        socklen_t length = sizeof(sockaddr_un);
        if (LibC.getsockname(descriptor, (sockaddr*)&address, &length) != 0 || (int)length <= FamilyBytes || address.sun_family != LibC.AF_UNIX)
        {
            return null;
        }

        Span<byte> path = new(address.sun_path, Math.Min((int)length, sizeof(sockaddr_un)) - FamilyBytes);
        return Encoding.UTF8.GetString(path[..(path.IndexOf((byte)0) is >= 0 and var end ? end : path.Length)]);
    }
}
