namespace MeshNet.Protocol.Paths;

/// <summary>What <see cref="TunnelPaths"/> asks of the WireGuard device, to be done in order.</summary>
public abstract record TunnelEffect
{
    private TunnelEffect()
    {
    }

    /// <summary>Makes a mapping for this endpoint in this host's NAT, without reaching the far one.</summary>
    public sealed record Open(IPEndPoint Endpoint) : TunnelEffect;

    public sealed record Dial(WireGuardKey Peer, IPEndPoint Endpoint) : TunnelEffect;

    public sealed record Ping(IPAddress Source, IPAddress To, uint Number) : TunnelEffect;
}
