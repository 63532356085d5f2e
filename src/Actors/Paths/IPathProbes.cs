using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>Sends and captures the probes of <see cref="PathProber"/>, and reads what it needs of the tunnel. It changes no WireGuard peer.</summary>
/// <exception cref="IOException">From every method but <see cref="Watch"/>, if the kernel refuses or the device does not answer.</exception>
public interface IPathProbes : IProbeSockets, IBlockingAdapter
{
    /// <summary>The WireGuard device's peers; none while there is no device.</summary>
    ImmutableArray<DevicePeer> ReadPeers();

    /// <summary>The tunnel addresses that containers' packets came from or went to in the last 30 s; null while the kernel does not note them.</summary>
    IReadOnlySet<IPAddress>? ReadTraffic();

    /// <summary>Sends a datagram from WireGuard's port with this TTL, which makes a mapping in this host's NAT before the far one sends. Best effort.</summary>
    void OpenMapping(IPEndPoint endpoint, int hops);

    /// <summary>Calls back, from any thread, with the lower 32 bits of the id of each ping that is answered.</summary>
    IDisposable Watch(Action<uint> answered);
}

/// <summary>What the tests of doctor and trace use of <see cref="IPathProbes"/>. Pings and calls for <see cref="ProbePath.Vxlan"/> do not block.</summary>
/// <exception cref="IOException">From every method, if no socket can be opened.</exception>
public interface IProbeSockets
{
    /// <summary>Sends a probe on any path but gossip's. No container receives it. One that this host's firewall or routes refuse counts as sent.</summary>
    void Send(PathProbe probe);

    /// <summary>Lets the kernel keep the packets of one probe of a plain path, from any sender, until the listener is disposed.</summary>
    IProbeListener Listen(ProbeTarget from, ulong probeId);

    /// <summary>Pings one target with all probes at once, on <see cref="ProbePath.Underlay"/> or <see cref="ProbePath.WireGuard"/>.</summary>
    /// <returns>The size of each probe that was answered in time.</returns>
    Task<ImmutableArray<int>> PingAsync(ImmutableArray<PathProbe> probes, TimeSpan timeout);
}

public interface IProbeListener : IDisposable
{
    /// <summary>Asks the kernel, so the answer does not depend on how busy the daemon is.</summary>
    bool HasArrived { get; }

    /// <summary>Removes the packets that have arrived, and gives the sources of those that came to the VXLAN port.</summary>
    IReadOnlyList<IPAddress> TakeSources();
}
