using MeshNet.Linux.Host;

namespace MeshNet.Docker.Plugin;

/// <summary>
/// Answers Docker in place of a daemon that cannot start, so that dockerd comes up and runs all other containers. It needs no settings and no
/// store. Activation and capabilities are the daemon's own, because dockerd asks for them only once; everything else is refused.
/// </summary>
public static class FallbackPlugin
{
    public const string Refusal = "MeshNet's daemon is not running: see 'systemctl status meshnet' and 'journalctl -u meshnet' for the cause";

    /// <exception cref="PluginSocketException">The socket cannot be bound.</exception>
    public static Task<PluginServer> StartAsync(PluginServerOptions options, Action<string, Exception> onDefect, CancellationToken cancellation) =>
        PluginServer.StartAsync(options, new PluginHandler(new RefusedCalls(), AddressProbe.FindHereAsync), onDefect, cancellation);

    private sealed class RefusedCalls : IPluginCalls
    {
        public Task<T> AskAsync<T>(object question, CancellationToken cancellationToken)
            where T : class => Task.FromException<T>(new PluginException(Refusal));
    }
}
