using System.Text.RegularExpressions;
using MeshNet.Linux.Host;
using MeshNet.Protocol.Services;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Finds a container's process through its cgroup, which the runtime creates before the container's first instruction. The cgroup's path depends on the cgroup
/// version, the engine's cgroup driver and <c>--cgroup-parent</c>, but its name always contains the container's id, so it is searched for once and its parent
/// is tried first afterwards. If the cgroups are not visible, containerd's PID file, written a moment later, is used.
/// </summary>
public sealed partial class CgroupProcesses
{
    /// <summary>runc's second stage is already in the new namespace but exits at once; its child is the container's process.</summary>
    private const string PassingStage = "runc:[1:CHILD]";

    /// <summary>Any v1 hierarchy would do; every runtime uses the first of these.</summary>
    private static readonly string[] Hierarchies = ["devices", "pids", "cpu", "memory", "systemd"];

    private readonly CgroupProcessesOptions _options;
    private readonly TimeProvider _clock;
    private readonly string _ownNetwork;
    private volatile FoundGroup? _last;

    public CgroupProcesses(CgroupProcessesOptions options, TimeProvider clock)
    {
        _options = options;
        _clock = clock;
        _ownNetwork = NetworkOf("self");
    }

    /// <summary>Waits for the container's process to have its own network namespace, and returns its PID; 0 on timeout.</summary>
    public async Task<int> FindAsync(string containerId, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(containerId);
        // The search can take milliseconds, which must not block the calling actor.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        long begin = _clock.GetTimestamp();
        TimeSpan nextSearch = TimeSpan.Zero;
        string? group = null;
        while (_clock.GetElapsedTime(begin) is var elapsed && elapsed < _options.Limit)
        {
            group ??= Guess(containerId);
            if (group is null && elapsed >= nextSearch)
            {
                group = Search(containerId);
                nextSearch = _clock.GetElapsedTime(begin) + (StartPause.After(elapsed) * _options.PollsPerSearch);
            }
            if (ProcessIn(group, containerId) is > 0 and var process)
            {
                return process;
            }

            await Task.Delay(StartPause.After(elapsed), _clock, cancellationToken);
        }
        return 0;
    }

    public async Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Mount[] mounts = [.. Mount.Parse(Lines(Path.Combine(_options.ProcRoot, "self", "mountinfo")))];
        return [.. MountedRoots.Find(mounts, containerIds).OrderBy(PlaceOf)];

        int PlaceOf(string id) => ProcessIn(Guess(id), id) is > 0 and var process
            ? MountedRoots.PlaceOfNamespace(mounts, NetworkOf(process.ToString(CultureInfo.InvariantCulture)))
            : mounts.Length;
    }

    public bool IsRunning(int process) => NetworkOf(process.ToString(CultureInfo.InvariantCulture)).Length != 0;

    /// <summary>Reads the type from mountinfo first, because any call on an unreachable NFS mount would hang.</summary>
    public EngineMount? FindLocalData(int process, ImmutableArray<EngineMount> mounts)
    {
        string directory = Path.Combine(_options.ProcRoot, process.ToString(CultureInfo.InvariantCulture));
        IEnumerable<Mount> mounted = Mount.Parse(Lines(Path.Combine(directory, "mountinfo")));
        HashSet<int> onDisk = [.. mounted.Where(mount => mount.IsOnDisk).Select(mount => mount.Id)];

        // An anonymous volume ends with its container, so it does not stand for data that outlasts that.
        return mounts.OrderBy(mount => DataPaths.IsAnonymous(mount.Source)).FirstOrDefault(
            mount => Mount.FindIdOfData($"{directory}/root", mount.Destination) is { } id && onDisk.Contains(id));
    }

    /// <summary>A process's first mount that is on a network file system.</summary>
    public EngineMount? FindSharedData(int process, ImmutableArray<EngineMount> mounts)
    {
        string file = Path.Combine(_options.ProcRoot, process.ToString(CultureInfo.InvariantCulture), "mountinfo");
        HashSet<string> shared = [.. Mount.Parse(Lines(file)).Where(one => one.IsShared).Select(one => one.Point)];
        return mounts.FirstOrDefault(mount => shared.Contains(mount.Destination));
    }

    /// <summary>Whether a container's process runs the container's program. Until then it is a fork of the runtime, which the kernel marks as such.</summary>
    public bool HasExecuted(int process) =>
        Lines(Path.Combine(_options.ProcRoot, process.ToString(CultureInfo.InvariantCulture), "stat")) is [.., var line]
        && new ProcessStat(line).HasExecuted;

    /// <summary>An engine names all of its containers' groups alike, such as "docker-ID.scope".</summary>
    private string? Guess(string containerId)
    {
        string? group = _last is var (path, id) ? path.Replace(id, containerId, StringComparison.Ordinal) : null;
        return Directory.Exists(group) ? group : null;
    }

    /// <summary>Breadth first, since containers lie near the root; bounded, since a host may hold any number of groups.</summary>
    private string? Search(string containerId)
    {
        Queue<(string Path, int Depth)> queue = new();
        queue.Enqueue((Root(), 0));
        for (int visited = 0; visited < _options.GroupsMax && queue.TryDequeue(out (string Path, int Depth) group); visited++)
        {
            foreach (string child in Children(group.Path))
            {
                if (IsOf(containerId, Path.GetFileName(child)))
                {
                    _last = new(child, containerId);
                    return child;
                }
                if (group.Depth < _options.DepthMax && MayHoldContainers(child))
                {
                    queue.Enqueue((child, group.Depth + 1));
                }
            }
        }
        return null;
    }

    /// <summary>
    /// Skips other containers' cgroups, which would make each start slower the more containers run. The only one that can contain ours is the one that the
    /// engine itself runs in, and the first match identifies it.
    /// </summary>
    private bool MayHoldContainers(string group) =>
        Path.GetDirectoryName(_last?.Path) is not { } parent
        || parent.StartsWith(group, StringComparison.Ordinal)
        || !ContainerId().IsMatch(Path.GetFileName(group));

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex ContainerId();

    /// <summary>Excludes the cgroup of conmon, Podman's per-container monitor process.</summary>
    private static bool IsOf(string containerId, string group) =>
        group.Contains(containerId, StringComparison.Ordinal) && !group.Contains("conmon", StringComparison.Ordinal);

    private string Root() =>
        File.Exists(Path.Combine(_options.CgroupRoot, "cgroup.controllers"))
            ? _options.CgroupRoot
            : Hierarchies.Select(name => Path.Combine(_options.CgroupRoot, name)).FirstOrDefault(Directory.Exists) ?? _options.CgroupRoot;

    private static string[] Children(string group)
    {
        try
        {
            return Directory.GetDirectories(group);
        }
        catch (IOException)
        {
            // Cgroups can disappear during the search.
            return [];
        }
    }

    private int ProcessIn(string? group, string containerId)
    {
        // With the systemd cgroup driver, crun puts the process into a subgroup of the container's scope, called "container" by default.
        IEnumerable<string> listed = group is null ? [] : Children(group).Prepend(group).SelectMany(one => Lines(Path.Combine(one, "cgroup.procs")));
        foreach (string line in listed.Concat(_options.ContainerdStates.SelectMany(state => Lines(BundleWatch.ProcessFile(state, containerId)))))
        {
            // A process outside of this daemon's PID namespace reads as 0.
            if (int.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out int process) && process > 0
                && HasOwnNetwork(process))
            {
                return process;
            }
        }
        return 0;
    }

    private bool HasOwnNetwork(int process)
    {
        string name = process.ToString(CultureInfo.InvariantCulture);
        string network = NetworkOf(name);
        return network.Length != 0
            && network != _ownNetwork
            && Lines(Path.Combine(_options.ProcRoot, name, "comm")) is [var command, ..]
            && command != PassingStage;
    }

    /// <summary>The identity of the process's network namespace; empty when the process is gone.</summary>
    private string NetworkOf(string process)
    {
        try
        {
            return new FileInfo(Path.Combine(_options.ProcRoot, process, "ns", "net")).LinkTarget ?? "";
        }
        catch (IOException)
        {
            return "";
        }
    }

    private static string[] Lines(string path)
    {
        try
        {
            // Most polls come too early, and an exception costs far more than this check.
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (IOException)
        {
            // The cgroup or the process disappeared between the check and the read.
            return [];
        }
    }

    private sealed record FoundGroup(string Path, string ContainerId);
}
