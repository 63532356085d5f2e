using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

/// <summary>Over a made-up /sys/fs/cgroup and /proc, in the layouts that engines use.</summary>
public sealed class CgroupProcessesTests : IDisposable
{
    private static readonly string Id = new('c', 64);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly string _root = Directory.CreateTempSubdirectory("mn-cgroup-").FullName;

    public CgroupProcessesTests()
    {
        Directory.CreateDirectory(Path.Combine(_root, "cgroup"));
        Process("self", "net:[1]", "meshnet");
    }

    public void Dispose() => Directory.Delete(_root, true);

    [Theory]
    [InlineData("devices/docker/ID")]
    [InlineData("devices/mn-h1/ID")]
    [InlineData("system.slice/docker-ID.scope")]
    [InlineData("user.slice/a/b/c/ID")]
    // Podman with crun and systemd.
    [InlineData("machine.slice/libpod-ID.scope/container")]
    public async Task A_process_is_found_wherever_its_group_lies(string group)
    {
        if (!group.StartsWith("devices", StringComparison.Ordinal))
        {
            await File.WriteAllTextAsync(Path.Combine(_root, "cgroup", "cgroup.controllers"), "cpu memory");
        }

        Group(group, 41);
        Process("41", "net:[2]", "runc:[2:INIT]");
        Assert.Equal(41, await Processes(Deadline).FindAsync(Id, CancellationToken.None));
    }

    [Fact]
    public async Task A_process_still_in_the_hosts_network_or_about_to_pass_or_out_of_sight_is_not_it()
    {
        Group("devices/docker/ID", 0, 41, 42, 43, 44);
        Process("41", "net:[1]", "runc:[0:PARENT]");
        Process("42", "net:[2]", "runc:[1:CHILD]");
        Process("44", "net:[2]", "runc:[2:INIT]");
        Assert.Equal(44, await Processes(Deadline).FindAsync(Id, CancellationToken.None));
    }

    [Theory]
    [InlineData("41 (runc:[2:INIT]) t 7 41 41 0 -1 4194624 0", false)]
    [InlineData("41 (a) 1 2\n(b) S 7 41 41 0 -1 4194560 0", true)]
    [InlineData("41 (cut", false)]
    public void A_process_has_executed_once_it_is_no_longer_a_fork_of_the_runtime(string statistics, bool hasExecuted)
    {
        Process("41", "net:[2]", "any");
        File.WriteAllText(Path.Combine(_root, "proc", "41", "stat"), statistics);
        Assert.Equal(hasExecuted, Processes(Deadline).HasExecuted(41));
    }

    /// <summary>Podman's conmon stands outside, in a group whose name has the container's id as well.</summary>
    [Fact]
    public async Task Podmans_monitor_is_not_the_container()
    {
        Process("40", "net:[1]", "conmon");
        Process("41", "net:[2]", "runc:[2:INIT]");
        Group("devices/machine.slice/libpod-conmon-ID.scope", 40);
        CgroupProcesses processes = Processes(Deadline);
        Task<int> found = processes.FindAsync(Id, CancellationToken.None);
        Group("devices/machine.slice/libpod-ID.scope", 41);
        Assert.Equal(41, await found);
    }

    [Fact]
    public async Task A_group_that_comes_later_is_waited_for()
    {
        CgroupProcesses processes = Processes(Deadline);
        Group("devices/docker/other", 40);
        Task<int> found = processes.FindAsync(Id, CancellationToken.None);
        Assert.False(found.IsCompleted);
        Process("41", "net:[2]", "runc:[2:INIT]");
        Group("devices/docker/ID", 41);
        Assert.Equal(41, await found);
    }

    [Fact]
    public async Task The_second_container_is_looked_for_where_the_first_was()
    {
        CgroupProcesses processes = Processes(Deadline);
        Process("41", "net:[2]", "sh");
        Group("devices/docker/ID", 41);
        await processes.FindAsync(Id, CancellationToken.None);

        string second = new('d', 64);
        Group($"devices/docker/{second}", 41);
        Group($"devices/a/{second}", 99);
        Assert.Equal(41, await processes.FindAsync(second, CancellationToken.None));
    }

    [Fact]
    public async Task A_search_leaves_out_other_containers_but_not_the_one_that_the_engine_runs_in()
    {
        string engine = $"devices/docker/{new string('e', 64)}";
        CgroupProcesses processes = Processes(Deadline);
        Process("41", "net:[2]", "sh");
        Process("42", "net:[3]", "sh");
        Group($"{engine}/docker/ID", 41);
        await processes.FindAsync(Id, CancellationToken.None);

        string second = new('d', 64);
        Group($"{engine}/docker/ID/{second}", 41);
        Group($"{engine}/a/users/parent/{second}", 42);
        Assert.Equal(42, await processes.FindAsync(second, CancellationToken.None));
    }

    [Fact]
    public async Task Where_no_group_is_in_sight_containerds_word_is_taken()
    {
        CgroupProcesses processes = Processes(Deadline);
        string bundle = Path.Combine(_root, "run", "io.containerd.runtime.v2.task", "moby", Id);
        Directory.CreateDirectory(bundle);
        Task<int> found = processes.FindAsync(Id, CancellationToken.None);
        Assert.False(found.IsCompleted);
        Process("41", "net:[2]", "runc:[2:INIT]");
        await File.WriteAllTextAsync(Path.Combine(bundle, "init.pid"), "41");
        Assert.Equal(41, await found);
    }

    [Fact]
    public async Task Without_a_process_the_search_ends_with_none() =>
        Assert.Equal(0, await Processes(TimeSpan.FromMilliseconds(20)).FindAsync(Id, CancellationToken.None));

    [Fact]
    public async Task Given_up_it_stops_at_once()
    {
        using CancellationTokenSource source = new();
        Task<int> found = Processes(Deadline).FindAsync(Id, source.Token);
        await source.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => found);
    }

    private CgroupProcesses Processes(TimeSpan limit) => new(
        new()
        {
            CgroupRoot = Path.Combine(_root, "cgroup"),
            ProcRoot = Path.Combine(_root, "proc"),
            ContainerdStates = [Path.Combine(_root, "run")],
            Limit = limit,
        },
        TimeProvider.System);

    private void Group(string path, params int[] processes)
    {
        string group = Path.Combine(_root, "cgroup", path.Replace("ID", Id, StringComparison.Ordinal));
        Directory.CreateDirectory(group);
        File.WriteAllLines(
            Path.Combine(group, "cgroup.procs"), processes.Select(process => process.ToString(CultureInfo.InvariantCulture)));
    }

    private void Process(string id, string network, string command)
    {
        string process = Path.Combine(_root, "proc", id);
        Directory.CreateDirectory(Path.Combine(process, "ns"));
        File.CreateSymbolicLink(Path.Combine(process, "ns", "net"), network);
        File.WriteAllText(Path.Combine(process, "comm"), $"{command}\n");
    }
}
