namespace MeshNet.Docker.Import.Bridges;

/// <summary>The addresses of the network that containers move to.</summary>
/// <param name="Pools">Its subnets, as far as they are known: automatic ones are missing.</param>
/// <param name="Taken">The addresses that no container of this host can have, and what has each.</param>
internal sealed record Addressing(ImmutableArray<EnginePool> Pools, ImmutableSortedDictionary<string, string> Taken)
{
    public IEnumerable<IPNetwork> Subnets => Pools.Select(pool => IPNetwork.Parse(pool.Subnet));

    public static bool IsIpv6(string text) => text.Contains(':', StringComparison.Ordinal);

    public static bool Overlap(IPNetwork one, IPNetwork other) =>
        one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);

    /// <param name="others">Further taken addresses, and what has each.</param>
    public static Addressing Of(IEnumerable<EnginePool> pools, IEnumerable<(string Address, string Holder)> others)
    {
        ImmutableArray<EnginePool> all = [.. pools];
        IEnumerable<(string Address, string Holder)> taken = all
            .Select(pool => (Address: GatewayOf(pool), Holder: "the gateway"))
            .Concat(all.SelectMany(pool => pool.Auxiliary, (_, aux) => (aux.Value, $"the reservation {aux.Key}")))
            .Concat(others);
        return new(
            all,
            taken.DistinctBy(one => one.Address).ToImmutableSortedDictionary(one => one.Address, one => one.Holder));
    }

    public static string GatewayOf(EnginePool pool)
    {
        byte[] first = IPNetwork.Parse(pool.Subnet).BaseAddress.GetAddressBytes();
        first[^1]++;
        return pool.Gateway.Length > 0 ? pool.Gateway : $"{new IPAddress(first)}";
    }

    public bool Contains(string address) =>
        IPAddress.TryParse(address, out IPAddress? parsed) && Subnets.Any(subnet => subnet.Contains(parsed));

    /// <summary>
    /// The IPv6 address that a mesh network gives the container with this IPv4 address; empty if none.
    /// </summary>
    public string CounterpartOf(string address)
    {
        EnginePool? ipv6 = Pools.FirstOrDefault(pool => IsIpv6(pool.Subnet));
        if (ipv6 is null || !Contains(address) || !Ipv4.TryParse(address, out uint unit))
        {
            return "";
        }

        NetworkSubnet[] parts =
        [
            .. Subnets.Where(part => part.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
                .Select(Block.Of).Order().Select(part => new NetworkSubnet(part, part.Start + 1, Range: null)),
        ];
        NetworkSubnets subnets = new(parts[0].Subnet, [.. parts.Skip(1)]);
        return Ipv6Subnet.TryParse(ipv6.Subnet, out Ipv6Subnet subnet) ? $"{subnet.Counterpart(unit, subnets)}" : "";
    }

    /// <summary>Whether an address is among those that the first so many containers get automatically.</summary>
    public bool IsAmongFirst(string address, int containers) =>
        Ipv4.TryParse(address, out uint unit) && Pools.Any(pool =>
            Block.TryParse(pool.Range.Length > 0 ? pool.Range : pool.Subnet, out Block range)
            && range.Contains(unit)
            && unit - range.Start <= containers + pool.Auxiliary.Count + 1);
}
