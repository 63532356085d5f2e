using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tunnel;

/// <summary>What the choice of paths needs of the WireGuard device, beside its reconciled state.</summary>
/// <exception cref="IOException">From <see cref="Read"/> and <see cref="Dial"/>, when the device does not answer.</exception>
public interface ITunnelProbe : IBlockingAdapter
{
    /// <summary>The device's peers; none while there is no device.</summary>
    ImmutableArray<DevicePeer> Read();

    /// <summary>Sets the endpoint of an existing peer, and nothing else. WireGuard replaces it with the source of the peer's next packet.</summary>
    void Dial(WireGuardKey peer, IPEndPoint endpoint);

    /// <summary>Sends a datagram from WireGuard's port with a TTL of 2, which makes a mapping in this host's NAT and never reaches the far one. Best effort.</summary>
    void Open(IPEndPoint endpoint);

    /// <summary>Sends an ICMP echo request inside the tunnel's namespace, from this host's tunnel source address. Never blocks or throws.</summary>
    void Ping(IPAddress source, IPAddress to, uint number);

    /// <summary>Calls back, from any thread, with the number of each ping that is answered.</summary>
    IDisposable Watch(Action<uint> answered);
}
