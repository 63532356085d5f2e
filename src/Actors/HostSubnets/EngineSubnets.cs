namespace MeshNet.Actors.HostSubnets;

/// <summary>Published on the event stream: all subnets of other drivers' Docker networks.</summary>
/// <param name="Taken">Subnets that the engine's own IPAM gave out.</param>
/// <param name="IpamOnlyNetworks">Subnets of IPAM-only networks. Routes to them are not conflicts.</param>
public sealed record EngineSubnets(ImmutableArray<TakenSubnet> Taken, ImmutableArray<Block> IpamOnlyNetworks)
{
    /// <summary>IPv6 subnets. MeshNet allocates no IPv6 addresses for other drivers' networks.</summary>
    public ImmutableArray<TakenIpv6Subnet> Ipv6 { get; init; } = [];

    /// <inheritdoc cref="EngineDescription.BridgePools"/>
    public ImmutableArray<Block> Pools { get; init; } = [];

    public static EngineSubnets Of(IEnumerable<EngineNetwork> networks)
    {
        EngineNetwork[] others = [.. networks.Where(network => network.Driver != EngineNames.Driver)];
        return new(
            [
                .. from network in others
                   where network.IpamDriver != EngineNames.Driver
                   from subnet in Parsed(network)
                   select new TakenSubnet(subnet, Title(network)),
            ],
            [.. others.Where(network => network.IpamDriver == EngineNames.Driver).SelectMany(Parsed)])
        {
            Ipv6 =
            [
                .. from network in others
                   from text in network.Subnets
                   let subnet = Ipv6Subnet.TryParse(text, out Ipv6Subnet parsed) ? parsed : (Ipv6Subnet?)null
                   where subnet is not null
                   select new TakenIpv6Subnet(subnet.Value, Title(network)),
            ],
        };
    }

    private static string Title(EngineNetwork network) => TakenSubnet.HolderOf(network.Name, network.Driver);

    private static IEnumerable<Block> Parsed(EngineNetwork network) =>
        network.Subnets.Select(text => Block.TryParse(text, out Block subnet) ? subnet : (Block?)null).OfType<Block>();
}

/// <summary>Published by a late subscriber to have <see cref="EngineSubnets"/> published again.</summary>
public sealed record EngineSubnetsWanted;
