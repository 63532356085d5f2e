using System.Text.RegularExpressions;
using MeshNet.Actors.Docker;

namespace MeshNet.Docker.Engine;

/// <summary>Finds containers in /proc/PID/cgroup, which has the container's id under every engine and cgroup driver, even where no cgroup file system is mounted.</summary>
/// <param name="root">"/proc", or a substitute directory in tests.</param>
public sealed partial class ProcessTable(string root = "/proc") : IProcessTable
{
    /// <summary>The directory of one process of each container, so that all processes are read only after a container has come or gone.</summary>
    private volatile Dictionary<string, string> _known = [];

    public IReadOnlySet<string> FindRunning(IReadOnlyCollection<string> containerIds)
    {
        Dictionary<string, string> known = _known;
        if (!containerIds.All(id => known.TryGetValue(id, out string? process) && CgroupsOf(process).Contains(id, StringComparison.Ordinal)))
        {
            _known = known = Scan();
        }

        return containerIds.Where(known.ContainsKey).ToHashSet(StringComparer.Ordinal);
    }

    private Dictionary<string, string> Scan()
    {
        Dictionary<string, string> found = new(StringComparer.Ordinal);
        foreach (string process in Directory.EnumerateDirectories(root).Where(path => Path.GetFileName(path).All(char.IsAsciiDigit)))
        {
            foreach (Match id in ContainerId().Matches(CgroupsOf(process)))
            {
                found.TryAdd(id.Value, process);
            }
        }

        return found;
    }

    private static string CgroupsOf(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cgroup"));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or is hidden from this user and so is no container's.
            return "";
        }
    }

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex ContainerId();
}
