namespace MeshNet.Messages;

/// <summary>One <c>-p</c> of a container.</summary>
/// <param name="Protocol">tcp, udp or sctp.</param>
/// <param name="HostAddress">Where the host listens, or null for all of its addresses.</param>
public sealed record PublishedPort(string Protocol, IPAddress? HostAddress, ushort HostPort, ushort ContainerPort)
{
    /// <summary>In a request such as <c>-p 8000-8009:80</c>, the last port to choose from; otherwise 0.</summary>
    public ushort LastHostPort { get; init; }

    public PortRange OnHost => new(Protocol, HostPort, HostPort);

    public PortRange InContainer => new(Protocol, ContainerPort, ContainerPort);

    /// <summary>On all of the host's addresses, or all of one family.</summary>
    public bool IsOnAll =>
        HostAddress is null || HostAddress.Equals(IPAddress.Any) || HostAddress.Equals(IPAddress.IPv6Any);
}
