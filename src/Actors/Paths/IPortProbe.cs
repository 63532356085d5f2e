namespace MeshNet.Actors.Paths;

/// <summary>Sends and captures probe packets on the VXLAN port, even while the kernel has the port bound.</summary>
public interface IPortProbe
{
    /// <summary>Starts capturing the probes that other hosts <see cref="Send"/> to this one.</summary>
    /// <param name="heard">Called with the source and the probe id, from any thread.</param>
    /// <returns>Stops the capture when disposed.</returns>
    /// <exception cref="IOException">This host cannot listen.</exception>
    IDisposable Listen(Action<IPAddress, ulong> heard);

    /// <summary>Sends a probe packet that no overlay accepts. Delivery is best effort.</summary>
    /// <param name="from">An address of this host; null for its advertised one.</param>
    void Send(IPAddress to, ulong trial, IPAddress? from);
}
