using MeshNet.Docker.Plugin;

namespace MeshNet.Node.Tests.Plugin;

public sealed class FallbackPluginTests
{
    [Fact]
    public async Task Docker_can_activate_it_and_is_told_at_once_that_the_daemon_does_not_run()
    {
        await using PluginHarness docker = new();
        await using PluginServer fallback = await FallbackPlugin.StartAsync(
            new() { SocketPath = docker.SocketPath }, (method, defect) => Assert.Fail($"{method}: {defect}"), CancellationToken.None);

        Assert.Contains("IpamDriver", (await docker.CallAsync("Plugin.Activate", "")).Body, StringComparison.Ordinal);
        Assert.Contains("\"ConnectivityScope\":\"global\"", (await docker.CallAsync("NetworkDriver.GetCapabilities", "")).Body, StringComparison.Ordinal);
        Assert.StartsWith("{\"Error\":\"MeshNet", (await docker.CallAsync("IpamDriver.RequestAddress", """{"PoolID":"pool"}""")).Body, StringComparison.Ordinal);
    }
}
