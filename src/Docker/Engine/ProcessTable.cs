using System.Text.RegularExpressions;
using MeshNet.Actors;

namespace MeshNet.Docker.Engine;

/// <summary>Finds containers in /proc/PID/cgroup, which has the container's id under every engine and cgroup driver, even where no cgroup file system is mounted.</summary>
/// <param name="root">"/proc", or a substitute directory in tests.</param>
public sealed partial class ProcessTable(string root = "/proc") : IProcessTable
{
    /// <summary>One process of each container, so that all are read only after a container has come or gone.</summary>
    private volatile Dictionary<string, ContainerProcess> _known = [];

    public IReadOnlySet<string> FindRunning(IReadOnlyCollection<string> containerIds)
    {
        Dictionary<string, ContainerProcess> known = _known;
        if (!containerIds.All(id => known.GetValueOrDefault(id) is { IsAlive: true }))
        {
            _known = known = Scan();
        }

        return containerIds.Where(known.ContainsKey).ToHashSet(StringComparer.Ordinal);
    }

    private Dictionary<string, ContainerProcess> Scan()
    {
        Dictionary<string, ContainerProcess> found = new(StringComparer.Ordinal);
        foreach (string process in Directory.EnumerateDirectories(root).Where(path => Path.GetFileName(path).All(char.IsAsciiDigit)))
        {
            foreach (Match id in ContainerId().Matches(CgroupsOf(process)).Where(id => !found.ContainsKey(id.Value)))
            {
                found[id.Value] = new(process, MountsOf(process));
            }
        }

        return found;
    }

    /// <returns>Null if the process has exited.</returns>
    private static string? MountsOf(string process)
    {
        try
        {
            return new FileInfo(Path.Combine(process, "ns", "mnt")).LinkTarget;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return null;
        }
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

    /// <param name="Mounts">Its mount namespace, which is cheaper to read than its cgroups.</param>
    private sealed record ContainerProcess(string Process, string? Mounts)
    {
        public bool IsAlive => Mounts is not null && MountsOf(Process) == Mounts;
    }
}
