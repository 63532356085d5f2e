namespace MeshNet.Actors.HostSubnets;

/// <summary>This host's kernel routes: netlink in the daemon, a model in the simulator.</summary>
public interface IHostRoutes
{
    /// <summary>Every routed subnet with its interface, except default, loopback and link-local routes.</summary>
    Task<HostSubnetsRecord> ListAsync();

    /// <summary>Calls <paramref name="changed"/> from any thread when routes may have changed; completes when the watch breaks.</summary>
    Task WatchAsync(Action changed, CancellationToken cancellation);
}
