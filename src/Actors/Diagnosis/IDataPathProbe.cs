namespace MeshNet.Actors.Diagnosis;

/// <summary>Observes the data path: sends packets along the paths that containers' packets take, and reads what the anti-spoofing filter dropped.</summary>
public interface IDataPathProbe : IBlockingAdapter
{
    /// <summary>Lets the kernel keep the packets of one probe until the listener is disposed.</summary>
    /// <exception cref="IOException">This host cannot listen.</exception>
    IProbeListener Listen(ProbeTarget from, ulong probeId);

    /// <summary>Sends a few packets that no container receives. One that this host's firewall or routes refuse counts as sent.</summary>
    /// <exception cref="IOException">This host cannot send.</exception>
    void Send(ProbeTarget to, ulong probeId);

    /// <summary>The networks that have an overlay on this host.</summary>
    /// <exception cref="IOException">They cannot be listed.</exception>
    ImmutableArray<NetworkId> Overlays();

    /// <summary>The names of the ports on which the anti-spoofing filter has dropped a frame within the last minute.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    ImmutableSortedSet<string> SpoofingPorts(NetworkId network);
}

public interface IProbeListener : IDisposable
{
    /// <summary>Asks the kernel, so the answer does not depend on how busy the daemon is.</summary>
    bool HasArrived { get; }
}
