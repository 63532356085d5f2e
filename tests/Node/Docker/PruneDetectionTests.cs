using Docker.DotNet;
using MeshNet.Actors.Docker;
using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

public sealed class PruneDetectionTests
{
    private const string Profile = """
        goroutine profile: total 9
        2 @ 0x44a1ce 0x45b4c5
        # 0x1f0a9c4 github.com/docker/docker/libnetwork/drivers/remote.(*driver).DeleteNetwork+0x84 /driver.go:181
        # 0x21c2b1a github.com/docker/docker/daemon.(*Daemon).DeleteNetwork+0x11a /network.go:540

        1 @ 0x44a1ce 0x45b4c6
        # 0x1f0a9c4 github.com/docker/docker/libnetwork/drivers/remote.(*driver).DeleteNetwork+0x84 /driver.go:181
        # 0x21cd1a4 github.com/docker/docker/daemon.(*Daemon).NetworksPrune+0x1a4 /prune.go:211

        3 @ 0x44a1ce 0x45b4c7
        # 0x21e05c8 github.com/docker/docker/daemon.(*Daemon).containerStop+0x5c8 /stop.go:100

        3 @ 0x44a1ce 0x45b4c8
        # 0x21e05c8 github.com/docker/docker/daemon.(*Daemon).containerStop.func1+0x28 /stop.go:71
        """;

    [Theory]
    [InlineData(400, false)]
    [InlineData(409, true)]
    public async Task A_refused_prune_shows_that_another_is_running(int status, bool isPruning) =>
        Assert.Equal(isPruning, await AskAsync(status, "{}", engine => engine.IsPruningAsync(default)));

    [Fact]
    public async Task The_goroutines_show_removals_and_stops() =>
        Assert.Equal(new EngineActivity(2, true, 3), await AskAsync(200, Profile, one => one.ReadActivityAsync(default)));

    [Fact]
    public async Task An_engine_without_the_profile_shows_nothing() =>
        Assert.Null(await AskAsync(404, "page not found", engine => engine.ReadActivityAsync(default)));

    private static async Task<T> AskAsync<T>(int status, string body, Func<EngineAdapter, Task<T>> ask)
    {
        await using FakeDaemon daemon =
            new((_, stream, cancellation) => stream.WriteAsync(FakeDaemon.Response(status, body), cancellation).AsTask());
        using DockerClient docker = EngineClient.Open(daemon.SocketPath);
        using EngineExtras extras = EngineClient.OpenExtras(daemon.SocketPath);
        return await ask(new(docker, TimeProvider.System) { Extras = extras });
    }
}
