using MeshNet.Actors.Docker;

namespace MeshNet.Actors.HostSubnets;

/// <summary>On the event stream: what the engine's networks of other drivers have, the whole of it.</summary>
/// <param name="Taken">Subnets that the engine's own IPAM gave out.</param>
/// <param name="IpamOnlyNetworks">Subnets of other drivers' networks whose addresses come from us: their routes are ours.</param>
public sealed record EngineSubnets(ImmutableArray<TakenSubnet> Taken, ImmutableArray<Block> IpamOnlyNetworks)
{
    /// <summary>Subnets of IPv6. Other drivers' networks get no such addresses from us.</summary>
    public ImmutableArray<TakenIpv6Subnet> Ipv6 { get; init; } = [];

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

    private static string Title(EngineNetwork network) => $"network {network.Name} (driver {network.Driver})";

    private static IEnumerable<Block> Parsed(EngineNetwork network) =>
        network.Subnets.Select(text => Block.TryParse(text, out Block subnet) ? subnet : (Block?)null).OfType<Block>();
}

/// <summary>On the event stream: <see cref="EngineSubnets"/> are to be told again, because somebody was not there when they were.</summary>
public sealed record EngineSubnetsWanted;
