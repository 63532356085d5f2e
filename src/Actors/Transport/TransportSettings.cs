using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Membership;

namespace MeshNet.Actors.Transport;

/// <summary>This host's identity and settings on the wire.</summary>
/// <param name="Keys">The mesh's secrets that this host has at its start.</param>
/// <param name="StartNonce">From a cryptographic source, new for each start: the keys of this start depend on it (R18).</param>
/// <param name="Port">The port that members listen on unless they say otherwise.</param>
public sealed record TransportSettings(ClusterId Cluster, Keyring Keys, NodeId Self, ulong StartNonce, int Port)
{
    /// <summary>This host's advertised address, until membership names another.</summary>
    public IPEndPoint Address { get; init; } = new(IPAddress.Loopback, Port);

    /// <summary>This host's addresses at the start.</summary>
    public LocalUnderlay Underlay { get; init; } = new();

    /// <summary>The largest encrypted datagram; longer messages go by TCP. With IPv6 and UDP headers, the default fits a path MTU of 1,280.</summary>
    public int DatagramBytesMax { get; init; } = 1232;

    /// <summary>How many members the cache of senders' keys has room for.</summary>
    public int MembersMax { get; init; } = SwimOptions.Default.MembersMax;
}
