namespace MeshNet.Messages;

/// <summary>
/// A container's endpoint on a single-interface network. Its veth to the gateway bridge ends in the overlay's
/// namespace, which translates between these addresses and those of its lease (docs/internals/design/egress.md).
/// </summary>
/// <param name="Addresses">One for each family that the network has.</param>
public sealed record NatEndpoint(NetworkId Network, MacAddress Mac, ValueArray<NatAddress> Addresses)
{
    public NatAddress? Ipv4Address => Addresses.FirstOrDefault(address => !address.Own.IsIpv6);

    public NatAddress? Ipv6Address => Addresses.FirstOrDefault(address => address.Own.IsIpv6);

    /// <returns>Null unless the endpoint's network has a gateway that leads outside.</returns>
    public static NatEndpoint? Of(MeshView view, EndpointBound endpoint, bool isIpv6Off = false)
    {
        if (view.Networks.GetValueOrDefault(endpoint.Network)?.Record is not { HasNatGateway: true } network)
        {
            return null;
        }

        List<NatAddress> addresses = [];
        if (network.HasIpv4)
        {
            NetworkSubnet part = network.Parts.First(one => one.Subnet.Contains(endpoint.Address));
            SubnetAddress own = new(Ipv4.ToAddress(endpoint.Address), part.Subnet.PrefixLength);
            addresses.Add(new(own, Ipv4.ToAddress(part.Gateway)));
        }

        if (!isIpv6Off && network.Ipv6 is { } ipv6)
        {
            SubnetAddress own = new(network.Ipv6Of(endpoint.Address)!, ipv6.PrefixLength);
            addresses.Add(new(own, network.Ipv6Of(network.Gateway)!));
        }

        return new(endpoint.Network, endpoint.Mac, [.. addresses]);
    }
}

/// <summary>A container's address on its network, and the anycast gateway there.</summary>
public sealed record NatAddress(SubnetAddress Own, IPAddress Gateway);
