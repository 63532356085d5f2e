namespace MeshNet.Protocol.Dns;

/// <summary>A VIP for all containers that share a name: each connection goes to one of them.</summary>
/// <param name="Containers">The healthy containers' addresses, or all if none is healthy.</param>
public sealed record VirtualIp(uint Address, ValueArray<uint> Containers)
{
    /// <summary>The service has another container, healthy or not, for a connection that one refuses.</summary>
    public bool MayRetry { get; init; }
}
