using System.Text.RegularExpressions;

namespace MeshNet.Node.Docker;

/// <summary>
/// Finds a container's process through its control group, which the runtime makes before the container's first instruction. The
/// group's place depends on the cgroup version, the engine's cgroup driver and <c>--cgroup-parent</c>; its name always holds the
/// container's id, so it is searched for once and its parent tried first from then on. Where the groups are out of sight, containerd
/// writes the process's number down a moment later.
/// </summary>
public sealed partial class CgroupProcesses
{
    /// <summary>runc's second stage has the new namespace already and is gone a moment later: its child is the container.</summary>
    private const string PassingStage = "runc:[1:CHILD]";

    /// <summary>Any v1 hierarchy would do; every runtime uses the first of these.</summary>
    private static readonly string[] Hierarchies = ["devices", "pids", "cpu", "memory", "systemd"];

    private readonly CgroupProcessesOptions _options;
    private readonly TimeProvider _clock;
    private readonly string _ownNetwork;
    private volatile string? _parent;

    public CgroupProcesses(CgroupProcessesOptions options, TimeProvider clock)
    {
        _options = options;
        _clock = clock;
        _ownNetwork = NetworkOf("self");
    }

    /// <summary>The process in a network namespace of its own, once there is one; 0 when none came up in time.</summary>
    public async Task<int> FindAsync(string containerId, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(containerId);
        // The walk may take some milliseconds, which its caller, an actor, cannot spare.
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
                nextSearch = _clock.GetElapsedTime(begin) + (StartPause.After(elapsed) * _options.LooksPerSearch);
            }
            if (ProcessIn(group, containerId) is > 0 and var process)
            {
                return process;
            }

            await Task.Delay(StartPause.After(elapsed), _clock, cancellationToken).ConfigureAwait(false);
        }
        return 0;
    }

    public async Task<ImmutableArray<string>> FindMountedAsync(ImmutableArray<string> containerIds, CancellationToken cancellationToken)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return MountedRoots.Find(Lines(Path.Combine(_options.ProcRoot, "self", "mountinfo")), containerIds);
    }

    private string? Guess(string containerId)
    {
        if (_parent is not { } parent)
        {
            return null;
        }

        // The cgroupfs driver names the group after the container, the systemd driver makes a scope of it. Podman puts its own name first.
        string[] names = [containerId, $"docker-{containerId}.scope", $"libpod-{containerId}", $"libpod-{containerId}.scope"];
        return names.Select(name => Path.Combine(parent, name)).FirstOrDefault(Directory.Exists);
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
                    _parent = group.Path;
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
    /// Most groups are those of other containers, and to look into each would make a start cost more the more are running. Only one can hold ours:
    /// that in which the engine itself runs. The first find shows which it is.
    /// </summary>
    private bool MayHoldContainers(string group) =>
        _parent is not { } parent || parent.StartsWith(group, StringComparison.Ordinal) || !ContainerId().IsMatch(Path.GetFileName(group));

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex ContainerId();

    /// <summary>Podman watches each container from outside, by a process in a group of its own.</summary>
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
            // Groups come and go while they are walked through.
            return [];
        }
    }

    private int ProcessIn(string? group, string containerId)
    {
        IEnumerable<string> listed = group is null ? [] : Lines(Path.Combine(group, "cgroup.procs"));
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
            // Most looks come too early, and an exception costs far more than a look.
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (IOException)
        {
            // The group or the process ended between two looks.
            return [];
        }
    }
}
