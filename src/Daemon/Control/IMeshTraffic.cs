using MeshNet.Contracts;
using MeshNet.Protocol.Traffic;

namespace MeshNet.Daemon.Control;

/// <summary>This host's traffic counters.</summary>
public interface IMeshTraffic
{
    /// <param name="countFor">How long other hosts' traffic goes on being counted for the next call.</param>
    /// <exception cref="ControlException">This host is in no mesh, or the counters were not read in time.</exception>
    Task<TrafficReading> ReadTrafficAsync(TimeSpan countFor, CancellationToken cancellation);
}
