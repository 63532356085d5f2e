using System.Collections.Concurrent;
using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

/// <summary>Over a made-up /run, in the orders in which engines come up.</summary>
public sealed class BundleWatchTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);
    private static readonly string First = new('a', 64);
    private static readonly string Second = new('b', 64);
    private static readonly string Third = new('c', 64);

    private readonly string _root = Directory.CreateTempSubdirectory("mn-bundle-").FullName;
    private readonly BlockingCollection<string> _started = [];
    private readonly BlockingCollection<string> _unwatched = [];

    public void Dispose()
    {
        _started.Dispose();
        _unwatched.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public void A_container_that_begins_to_start_is_told_and_one_that_was_there_is_not()
    {
        Bundle("containerd", "moby", First);
        using BundleWatch watch = Open();
        Bundle("containerd", "moby", Second);
        Assert.Equal(Second, Next());
    }

    /// <summary>Even the first container of a host that boots, before anything of the engine was there.</summary>
    [Theory]
    [InlineData("docker/containerd/daemon")]
    [InlineData("containerd")]
    public void An_engine_that_comes_later_is_watched_from_its_first_container_on(string state)
    {
        using BundleWatch watch = Open();
        Bundle(state, "moby", First);
        Assert.Equal(First, Next());
        Bundle(state, "moby", Second);
        Assert.Equal(Second, NextBut(First));
    }

    [Fact]
    public void An_engine_that_begins_anew_is_watched_again()
    {
        Bundle("containerd", "moby", First);
        using BundleWatch watch = Open();
        Directory.Delete(Path.Combine(_root, "containerd"), recursive: true);
        Bundle("containerd", "moby", Second);
        Assert.Equal(Second, Next());
        Bundle("containerd", "moby", Third);
        Assert.Equal(Third, NextBut(Second));
    }

    [Fact]
    public void Containers_of_others_and_files_are_passed_over()
    {
        using BundleWatch watch = Open();
        Bundle("containerd", "k8s.io", First);
        Bundle("containerd", "moby", "short");
        Bundle("elsewhere", "moby", First);
        Bundle("containerd", "moby-231072.231072", Second);
        Assert.Equal(Second, Next());
    }

    /// <summary>A link to itself is refused to the watch's own thread, as the last watch of a host would be.</summary>
    [Fact]
    public void What_cannot_be_watched_is_told_and_the_rest_is_watched_on()
    {
        using BundleWatch watch = Open();
        string loop = Path.Combine(_root, "containerd");
        File.CreateSymbolicLink(loop, loop);
        Assert.True(_unwatched.TryTake(out string? reason, Deadline));
        Assert.Contains($"watch {loop}: ", reason, StringComparison.Ordinal);
        Bundle("docker/containerd/daemon", "moby", First);
        Assert.Equal(First, Next());
    }

    private BundleWatch Open() => BundleWatch.Open(
        [Path.Combine(_root, "docker/containerd/daemon"), Path.Combine(_root, "containerd")], _started.Add, _unwatched.Add);

    private void Bundle(string state, string engineNamespace, string id) =>
        Directory.CreateDirectory(Path.Combine(_root, state, "io.containerd.runtime.v2.task", engineNamespace, id));

    private string Next() => _started.TryTake(out string? id, Deadline) ? id : "nothing";

    /// <summary>A start may be told twice.</summary>
    private string NextBut(string told)
    {
        string next;
        do
        {
            next = Next();
        }
        while (next == told);
        return next;
    }
}
