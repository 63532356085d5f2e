using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Checks whether an existing mesh network can replace the bridge that has its name.</summary>
internal static class JoinedNetwork
{
    /// <summary>A subnet's first and last address.</summary>
    private const int UnusableAddresses = 2;

    public static ImmutableArray<EnginePool> PoolsOf(NetworkRow network)
    {
        string[] subnets = [network.Subnet, .. network.FurtherSubnets, network.IPv6Subnet];
        return [.. subnets.Where(subnet => subnet.Length > 0).Select(subnet => PoolOf(network, subnet))];
    }

    /// <summary>The other hosts that own a network or use it.</summary>
    public static IEnumerable<string> HostsOf(NetworkUsage? joined, MeshUsage mesh) => joined is null
        ? []
        : joined.Users.Select(user => user.Host).Append(joined.Owner).Intersect(mesh.Hosts)
            .Except([mesh.Host]);

    public static Addressing AddressingOf(NetworkUsage joined) => Addressing.Of(
        PoolsOf(joined.Network),
        joined.Users.Where(user => user.Address.Length > 0)
            .Select(user => (user.Address, ContainerChecks.Title(user))));

    /// <param name="options">The bridge's, as <see cref="NewNetwork.OptionsOf"/> gives them.</param>
    public static void CheckDefinition(
        LocalNetwork bridge, ImmutableSortedDictionary<string, string> options, NetworkRow network, Findings findings)
    {
        (bool Bridge, bool Mesh, string What)[] properties =
        [
            (bridge.Internal, network.Internal, "is internal"),
            (!DriverOptions.Of(options).Icc, !DriverOptions.Of(network.Options).Icc, "has icc=false"),
            (bridge.EnablesIpv4, bridge.EnablesIpv4 && network.Subnet.Length > 0, "has IPv4"),
            (bridge.EnablesIpv6, bridge.EnablesIpv6 && network.IPv6Subnet.Length > 0, "has IPv6"),
        ];
        foreach ((bool isOfBridge, _, string what) in properties.Where(property => property.Bridge != property.Mesh))
        {
            string difference = isOfBridge
                ? $"the bridge {what}, unlike the mesh network"
                : $"the mesh network {what}, unlike the bridge";
            findings.Block("network-differs", $"{difference}: create one of them again, like the other");
        }

        if (network.Name != bridge.Name)
        {
            findings.Block(
                "name-taken", $"the mesh has a network {network.Name}, and ignores case: rename one of the two");
        }
    }

    public static void CheckRoom(
        LocalNetwork bridge, int containers, NetworkUsage joined, MeshUsage mesh, Findings findings)
    {
        Addressing addressing = AddressingOf(joined);
        foreach (HostSubnetRow row in mesh.Subnets.Where(row => row.IsLocal && row.Holder != bridge.Holder))
        {
            if (addressing.Subnets.Any(subnet => Addressing.Overlap(subnet, IPNetwork.Parse(row.Subnet))))
            {
                findings.Block(
                    "subnet-taken",
                    $"the mesh network overlaps {row.Subnet} of {row.Holder} on this host: give that another subnet");
            }
        }

        CheckSize(addressing, containers, findings);
        if (mesh.Unreachable.Contains(joined.Owner))
        {
            findings.Block(
                "host-unreachable",
                $"{joined.Owner}, which hands out the mesh network's addresses, is unreachable: wait until it is back");
        }
    }

    private static EnginePool PoolOf(NetworkRow network, string subnet)
    {
        IPNetwork prefix = IPNetwork.Parse(subnet);
        return new(
            subnet,
            network.Gateway.Split(',').FirstOrDefault(IsInside, ""),
            network.IPRange.Split(',').FirstOrDefault(IsInside, ""),
            network.AuxiliaryAddresses.Where(one => IsInside(one.Value)).ToImmutableSortedDictionary());

        bool IsInside(string text) => IPAddress.TryParse(text.Split('/')[0], out IPAddress? one)
            && prefix.Contains(one);
    }

    public static void CheckSize(Addressing addressing, int containers, Findings findings)
    {
        long size = addressing.Pools.Sum(pool =>
            Block.TryParse(pool.Subnet, out Block subnet) ? (long)subnet.Size - UnusableAddresses : 0);
        long free = size - addressing.Taken.Keys.Count(address => !Addressing.IsIpv6(address));
        if (size > 0 && free < containers)
        {
            findings.Block(
                "subnet-full",
                $"the mesh network has {free} free addresses for {containers} containers: create it with a "
                    + "larger subnet");
        }
    }
}
