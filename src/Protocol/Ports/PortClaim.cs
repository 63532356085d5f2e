namespace MeshNet.Protocol.Ports;

/// <summary>
/// Who gets a new connection to a port of this host, in the order of precedence. What none of them takes is left to
/// Docker's published ports and the host's programs.
/// </summary>
public enum PortUse
{
    /// <summary>Another host or an edge forwards ingress to the transit address, which has no other use.</summary>
    Forwarded,

    /// <summary><c>meshnet.publish</c>, or a <c>-p</c> that Docker leaves to MeshNet.</summary>
    Published,

    /// <summary><c>meshnet.ingress</c> opens the port on this host.</summary>
    Ingress,
}

/// <summary>A row of the <see cref="PortTable"/>.</summary>
/// <param name="Address">Null for all of the host's addresses; 0.0.0.0 or :: for those of one family.</param>
/// <param name="Responders">The addresses of the containers and hosts that may answer.</param>
public sealed record PortClaim(PortUse Use, PortRange Ports, IPAddress? Address, ValueArray<IPAddress> Responders)
{
    /// <summary>The container that publishes the port; empty for ingress.</summary>
    public string ContainerId { get; init; } = "";

    /// <summary>The ports of a range that others have.</summary>
    public ValueArray<ushort> Except { get; init; } = [];

    /// <summary>Whether two values of <see cref="Address"/> have an address in common.</summary>
    public static bool Overlap(IPAddress? left, IPAddress? right)
    {
        if (left is null || right is null)
        {
            return true;
        }

        return left.AddressFamily == right.AddressFamily && (IsAny(left) || IsAny(right) || left.Equals(right));

        static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
    }

    internal bool Covers(string protocol, IPAddress? address, ushort port)
    {
        if (!Ports.Contains(protocol, port) || Except.Contains(port))
        {
            return false;
        }

        bool isTransit = address is not null && TransitAddresses.For(address).Hosts.Contains(address);
        return isTransit == (Use == PortUse.Forwarded) && Overlap(Address, address);
    }
}
