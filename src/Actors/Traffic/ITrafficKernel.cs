namespace MeshNet.Actors.Traffic;

/// <summary>The kernel's byte counters.</summary>
public interface ITrafficKernel : IBlockingAdapter
{
    /// <summary>What the interfaces in a process's network namespace have counted; null if it has ended.</summary>
    /// <exception cref="IOException">They cannot be read.</exception>
    (long Received, long Sent)? ReadInterfaces(int processId);

    /// <summary>The bytes from other hosts since the last call, by source MAC. The first call starts that.</summary>
    /// <param name="network">Null for the transit links.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    IReadOnlyDictionary<MacAddress, long> TakeArrivals(NetworkId? network);

    /// <summary>Ends the counting of <see cref="TakeArrivals"/>, except where a network is to be kept.</summary>
    void StopCounting(Func<NetworkId?, bool> isKept);
}
