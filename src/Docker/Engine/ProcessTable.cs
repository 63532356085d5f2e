using System.Text.RegularExpressions;
using MeshNet.Actors;

namespace MeshNet.Docker.Engine;

/// <summary>Finds containers in /proc/PID/cgroup, which has the container's id under every engine and cgroup driver, even where no cgroup file system is mounted.</summary>
/// <param name="root">"/proc", or a substitute directory in tests.</param>
public sealed partial class ProcessTable(string root = "/proc") : IProcessTable
{
    /// <summary>One process of each container, so that others are read only after a container has come or gone.</summary>
    private volatile Dictionary<string, ContainerProcess> _known = [];

    public IReadOnlySet<string> FindRunning(IReadOnlyCollection<string> containerIds)
    {
        HashSet<string> wanted = [.. containerIds];
        Dictionary<string, ContainerProcess> found =
            _known.Where(one => wanted.Contains(one.Key) && one.Value.IsAlive).ToDictionary();
        IEnumerable<string> processes = found.Count < wanted.Count ? NewestFirst() : [];
        foreach (string process in processes.TakeWhile(_ => found.Count < wanted.Count))
        {
            IEnumerable<string> ids = ContainerId().Matches(CgroupsOf(process)).Select(match => match.Value);
            foreach (string id in ids.Where(id => wanted.Contains(id) && !found.ContainsKey(id)))
            {
                found[id] = new(process, MountsOf(process));
            }
        }

        _known = found;
        return found.Keys.ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>The container that is sought has mostly just started.</summary>
    private IEnumerable<string> NewestFirst() =>
        from path in Directory.EnumerateDirectories(root)
        let name = Path.GetFileName(path)
        where name.All(char.IsAsciiDigit)
        orderby int.Parse(name, CultureInfo.InvariantCulture) descending
        select path;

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
