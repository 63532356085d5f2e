using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Expose;

/// <summary>The host's side of its exposed networks.</summary>
/// <param name="Exposures">Those whose veth exists.</param>
public sealed record ExposePlan(ValueArray<Exposure> Exposures, ValueArray<VirtualIp> VirtualIps)
{
    public bool HasSameExposures(ExposePlan other) => Exposures == other.Exposures;
}

/// <summary>This host's endpoint on one network.</summary>
/// <param name="LinkIndex">Of the host's end, so that configuring a veth that was made anew counts as a change and not as drift.</param>
public sealed record Exposure(NetworkRecord Network, OverlayLink Link, int LinkIndex)
{
    public string LinkName => OverlayLinks.HostEndOf(Link.Endpoint);

    public ImmutableArray<SubnetAddress> Addresses => [.. Ipv4Addresses.Concat(Ipv6Addresses)];

    /// <summary>The subnets that are on the link. None for a routed network, whose own routes also serve the packets that the host forwards.</summary>
    public ImmutableArray<IPNetwork> Subnets => IsRouted
        ? []
        : [.. Network.Ipv4Subnets.All.Where(_ => Network.HasIpv4).Select(subnet => subnet.ToNetwork()), .. Ipv6Addresses.Select(own => own.Subnet)];

    private bool IsRouted => Network.DriverOptions.IsRouted;

    private SubnetAddress[] Ipv4Addresses =>
        Network.HasIpv4 ? [new(Ipv4.ToAddress(Link.Address), IsRouted ? 32 : (Network.Ipv4Subnets.Holding(Link.Address) ?? Network.Subnet).PrefixLength)] : [];

    private SubnetAddress[] Ipv6Addresses => Network.Ipv6 is { } ipv6 ? [new(ipv6.Counterpart(Link.Address, Network.Ipv4Subnets), IsRouted ? 128 : ipv6.PrefixLength)] : [];
}
