using MeshNet.Actors.Docker;
using MeshNet.Actors.Gossip;
using MeshNet.Contracts;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Underlay;
using MeshNet.Node.Tests.Daemon;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>Where a host is in the underlay, and what happens when that changes.</summary>
public sealed class MeshPresenceTests : DaemonTest
{
    [Fact]
    public async Task An_address_that_changes_under_a_running_daemon_is_told_to_the_mesh_and_remembered()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new("192.0.2.10"), default);
        IPEndPoint moved = IPEndPoint.Parse("192.0.2.77:7946");
        _world.Adapters.Underlay = new UnderlayLink(moved, "eth0", 1400);

        await _world.Node.HeardAsync<DescribeHost>();

        Assert.Equal(moved, _world.Node.Asked.OfType<ChangeAddress>().Last().Address);
        NodeRecord told = _world.Node.Asked.OfType<DescribeHost>().Last().Record;
        Assert.Equal((moved.Address, 1400), (told.Vtep, told.UnderlayMtu));
        StatusReport status = await daemon.StatusAsync(default);
        Assert.Equal(("192.0.2.77:7946", "IPv4 on eth0, MTU 1400"), (status.Address, status.Underlay));
        Assert.EndsWith("--token - 192.0.2.77:7946", await daemon.JoinLineAsync(CancellationToken.None), StringComparison.Ordinal);
        await daemon.DisposeAsync();
        LastUnderlay stored = new NodeRows(_world.Disk).Underlay!;
        Assert.Equal((moved.Address, "eth0"), (stored.Address, stored.LinkName));
    }

    [Fact]
    public async Task The_others_are_told_of_an_address_that_the_disk_does_not_take_and_the_status_says_what_is_wrong()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        IPEndPoint moved = IPEndPoint.Parse("192.0.2.77:7946");
        _world.Disk.Refuses = _ => true;
        _world.Adapters.Underlay = new UnderlayLink(moved, "eth0", 1500);

        string problem = await ProblemAsync(daemon, problem => problem.Length > 0 && _world.Node.Asked.OfType<DescribeHost>().Any(told => told.Record.Vtep.Equals(moved.Address)));

        Assert.StartsWith("this host's address 192.0.2.77 on eth0 was announced, but will not survive a restart", problem, StringComparison.Ordinal);
        Assert.EndsWith("the disk is full: to see more, run 'df -h'", problem, StringComparison.Ordinal);
        Assert.Equal(moved, _world.Node.Asked.OfType<ChangeAddress>().Last().Address);
        Assert.Equal(moved.Address, _world.Node.Asked.OfType<DescribeHost>().Last().Record.Vtep);

        _world.Disk.Refuses = _ => false;
        await ProblemAsync(daemon, problem => problem.Length == 0);
        await daemon.DisposeAsync();
        Assert.Equal(moved.Address, new NodeRows(_world.Disk).Underlay!.Address);
    }

    [Theory]
    [InlineData(false, 1400)]
    [InlineData(true, 1500)]
    public async Task A_start_goes_on_with_what_the_paths_carried_unless_the_settings_say_what_passes(bool isGiven, int told)
    {
        NodeDaemon first = _world.Start();
        await first.InitAsync(new(), default);
        await first.DisposeAsync();
        new NodeRows(_world.Disk).Remember(new LastUnderlay(FakeEdges.Own.Address, "eth0", new(1400)));
        _world.Adapters.Underlay = new UnderlayLink(FakeEdges.Own, "eth0", 1500) { IsMtuGiven = isGiven };

        NodeDaemon second = _world.Start();
        await second.ResumeAsync();
        Assert.Equal($"IPv4 on eth0, MTU {told}", (await second.StatusAsync(default)).Underlay);
        await _world.Node.HeardAsync<DescribeHost>();

        Assert.All(_world.Node.Asked.OfType<DescribeHost>(), described => Assert.Equal(told, described.Record.UnderlayMtu));
        await second.DisposeAsync();
    }

    [Fact]
    public async Task A_start_goes_on_with_the_narrow_paths_and_tells_earlier_versions_the_smallest()
    {
        NodeDaemon first = _world.Start();
        await first.InitAsync(new(), default);
        await first.DisposeAsync();
        MeasuredMtus paths = MeasuredMtus.Of(1500, new Dictionary<NodeId, int> { [new(3)] = 1400 });
        new NodeRows(_world.Disk).Remember(new LastUnderlay(FakeEdges.Own.Address, "eth0", paths));

        NodeDaemon second = _world.Start();
        await second.ResumeAsync();
        await _world.Node.HeardAsync<DescribeHost>();

        Assert.All(_world.Node.Asked.OfType<DescribeHost>(), described => Assert.Equal((1400, paths), (described.Record.UnderlayMtu, described.Record.PathMtus)));
        await second.DisposeAsync();
    }

    [Fact]
    public async Task A_kernel_that_reports_no_changes_is_a_problem_and_the_host_looks_by_itself()
    {
        _world.Adapters.RefusesWatch = true;
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        Assert.Contains("does not report it: too many open files", await ProblemAsync(daemon, problem => problem.Length > 0), StringComparison.Ordinal);
        await _world.Node.HeardAsync<DescribeHost>();

        _world.Adapters.RefusesWatch = false;
        await ProblemAsync(daemon, problem => problem.Length == 0);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task The_notices_of_one_mesh_are_not_shown_in_the_next()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        _world.Problems.Announce(DockerProblems.RemovalRefused.Raise("", "this host has left the mesh"));
        Assert.Contains((await daemon.StatusAsync(default)).Notices, IsAboutLeaving);

        await daemon.LeaveAsync(default);
        await daemon.InitAsync(new(), default);

        Assert.DoesNotContain((await daemon.StatusAsync(default)).Notices, IsAboutLeaving);
        await daemon.DisposeAsync();

        static bool IsAboutLeaving(string notice) => notice.Contains("has left the mesh", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_word_of_changes_that_comes_after_the_leave_does_no_harm()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        Action changed = await _world.Adapters.Watched.WaitAsync(TimeSpan.FromSeconds(30));
        await daemon.LeaveAsync(default);

        changed();

        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task An_address_that_is_gone_is_a_problem_until_there_is_another()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        _world.Adapters.Underlay = null;
        Assert.Contains("no longer has the address 192.0.2.10", await ProblemAsync(daemon, problem => problem.Length > 0), StringComparison.Ordinal);

        _world.Adapters.Underlay = new UnderlayLink(FakeEdges.Own, "eth0", 1500);
        Assert.Equal("", await ProblemAsync(daemon, problem => problem.Length == 0));
        await daemon.DisposeAsync();
    }

    private static async Task<string> ProblemAsync(NodeDaemon daemon, Func<string, bool> satisfies)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (true)
        {
            StatusReport status = await daemon.StatusAsync(limit.Token);
            string problem = status.Problems.FirstOrDefault(problem => problem.Contains("this host", StringComparison.Ordinal)) ?? "";
            if (satisfies(problem))
            {
                return problem;
            }

            await Task.Delay(50, limit.Token);
        }
    }
}
