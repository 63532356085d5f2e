using Docker.DotNet;
using MeshNet.Docker.Engine;

namespace MeshNet.Node.Tests.Docker;

public sealed class PruneDetectionTests
{
    /// <summary>A removal that is wrongly taken for a prune leaves the network, so that is the safe answer.</summary>
    [Theory]
    [InlineData(400, "daemon.(*Daemon).NetworksPrune+0x1a4", false)]
    [InlineData(409, "daemon.(*Daemon).NetworksPrune+0x1a4", true)]
    [InlineData(409, "daemon.(*Daemon).ContainersPrune+0x5c8", false)]
    [InlineData(409, "page not found", true)]
    public async Task Only_a_prune_of_networks_counts(int status, string stacks, bool isPruning)
    {
        await using FakeDaemon daemon = new((request, stream, cancellation) =>
        {
            bool isProbe = request.RawLine.StartsWith("POST", StringComparison.Ordinal);
            byte[] answer = isProbe ? FakeDaemon.Response(status, "{}") : FakeDaemon.Response(200, stacks);
            return stream.WriteAsync(answer, cancellation).AsTask();
        });
        using DockerClient docker = EngineClient.Open(daemon.SocketPath);
        using EngineExtras extras = EngineClient.OpenExtras(daemon.SocketPath);
        EngineAdapter engine = new(docker, TimeProvider.System) { Extras = extras };

        Assert.Equal(isPruning, await engine.IsPruningAsync(default));
    }
}
