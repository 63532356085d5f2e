using MeshNet.Contracts;
using MeshNet.Protocol.Networks;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Defines the mesh network that replaces a bridge.</summary>
internal sealed class NewNetwork(
    LocalNetwork bridge, ImmutableArray<HostContainer> containers, HostSurvey host, MeshUsage mesh, Findings findings)
{
    private const string DockerOption = "com.docker.";

    /// <summary>An automatic /24 is at most half filled by one host, so that others can join.</summary>
    private const int ContainersInDefaultSubnet = 126;

    private const string LargeAutomaticSubnet = "0.0.0.0/20";
    private const int EthernetMtu = 1500;

    private IEnumerable<string> FixedAddresses =>
        containers.SelectMany(container => container.On(bridge.Name)?.FixedAddresses ?? []);

    /// <summary>The bridge's options that mean the same to a mesh network. Reports the others.</summary>
    public static ImmutableSortedDictionary<string, string> OptionsOf(LocalNetwork bridge, Findings findings)
    {
        Dictionary<string, string> kept = new(StringComparer.Ordinal);
        foreach ((string key, string value) in bridge.Options)
        {
            ImmutableSortedDictionary<string, string> alone = bridge.Options.Clear().Add(key, value);
            if (key is "com.docker.network.enable_ipv4" or "com.docker.network.enable_ipv6"
                || !key.StartsWith(DockerOption, StringComparison.Ordinal))
            {
                // The first two repeat the network's flags, and the bridge has ignored the others.
                continue;
            }

            if (DriverOptionRules.Ignored(alone, bridge.Internal).Any())
            {
                findings.Warn("option-ignored", $"the option {key}={value} has no effect on a mesh network");
            }
            else if (DriverOptionRules.Check(alone, bridge.Internal) is { } refusal)
            {
                findings.Block("option-refused", $"{refusal}. Create the bridge again without that option");
            }
            else if (DriverOptions.Of(alone) is { Icc: false } or { Mtu: > 0 and < EthernetMtu })
            {
                kept.Add(key, value);
            }
        }

        return kept.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    /// <summary>The subnets that it keeps or that the user chose. A family without any gets an automatic one.</summary>
    public ImmutableArray<EnginePool> ChoosePools(string chosen)
    {
        EnginePool[] ipv4 = [.. bridge.Pools.Where(pool => !Addressing.IsIpv6(pool.Subnet))];
        EnginePool[] ipv6 = [.. bridge.Pools.Except(ipv4).Take(1)];
        bool isChosen = chosen.Length > 0 && !(ipv4 is [var only] && only.Subnet == chosen);
        if (isChosen)
        {
            ipv4 = [new(chosen, "", "", ImmutableSortedDictionary<string, string>.Empty)];
        }

        // The projects of an idle bridge may be down, so their fixed addresses are unknown.
        bool isIdle = !containers.Any(container => container.Running);
        bool needsIpv4 = isIdle
            || chosen.Length > 0
            || FixedAddresses.Any(address => !Addressing.IsIpv6(address))
            || containers.Any(container => AddressUses.GatewaysOf(container, ipv4).Any());
        bool needsIpv6 = FixedAddresses.Any(Addressing.IsIpv6) || (isIdle && !ipv6.Any(host.MayReuse));
        EnginePool[] pools = [.. Keeps(ipv4, needsIpv4) ? ipv4 : [], .. Keeps(ipv6, needsIpv6) ? ipv6 : []];
        return [.. pools.Select(pool => pool with { Gateway = "" })];
    }

    public NetworkRequest Request(ImmutableArray<EnginePool> pools, ImmutableSortedDictionary<string, string> options)
    {
        EnginePool[] ipv4 = [.. pools.Where(pool => !Addressing.IsIpv6(pool.Subnet))];
        bool isLarge = bridge.EnablesIpv4 && containers.Length > ContainersInDefaultSubnet;
        return new(
            bridge.Name,
            ipv4.FirstOrDefault()?.Subnet ?? (isLarge ? LargeAutomaticSubnet : ""),
            bridge.Internal,
            bridge.Labels.RemoveRange(bridge.Labels.Keys.Where(IsOfCompose)).SetItem(KeepLabel.Name, "true"),
            options,
            bridge.EnablesIpv6,
            pools.Except(ipv4).FirstOrDefault()?.Subnet ?? "",
            bridge.EnablesIpv4,
            ipv4.Select(pool => pool.Range).FirstOrDefault(range => range.Length > 0, ""),
            ipv4.SelectMany(pool => pool.Auxiliary).DistinctBy(one => one.Key).ToImmutableSortedDictionary())
        {
            FurtherSubnets = [.. ipv4.Skip(1).Select(pool => pool.Subnet)],
        };
    }

    /// <summary>With such labels, Compose would take an external network for its project's own.</summary>
    private static bool IsOfCompose(string label) => label.StartsWith("com.docker.compose.", StringComparison.Ordinal);

    /// <summary>
    /// What uses a part of a subnet. Bridges of this name do not count: they give way to the network.
    /// </summary>
    private string? UserOf(IPNetwork subnet)
    {
        IEnumerable<(string Subnet, string User)> used = mesh.Subnets.Where(row => row.Holder != bridge.Holder)
            .Select(row => (row.Subnet, $"{row.Holder} on {row.Host}"))
            .Concat(mesh.Networks.SelectMany(
                other => JoinedNetwork.PoolsOf(other.Network),
                (other, pool) => (pool.Subnet, $"mesh network {other.Network.Name}")));
        return used.Where(one => Addressing.Overlap(subnet, IPNetwork.Parse(one.Subnet)))
            .Select(one => $"{one.Subnet} of {one.User}").FirstOrDefault();
    }

    /// <summary>A subnet from Docker's pools is replaced if possible, since later hosts may have it in use.</summary>
    private bool Keeps(EnginePool[] pools, bool isNeeded)
    {
        string subnets = string.Join(", ", pools.Select(pool => pool.Subnet));
        string? user =
            pools.Select(pool => UserOf(IPNetwork.Parse(pool.Subnet))).FirstOrDefault(one => one is not null);
        if (user is not null && isNeeded)
        {
            string remedy = FixedAddresses.Any()
                ? "remove that, or choose another subnet and change the fixed addresses"
                : "choose another with --subnet, such as 10.50.0.0/24, and change any fixed addresses to match";
            findings.Block("subnet-taken", $"subnet {subnets} overlaps {user}: {remedy}");
        }
        else if (user is not null || (!isNeeded && pools.Any(host.MayReuse)))
        {
            string reason = user is null ? "Docker gives it to bridges" : $"it overlaps {user}";
            findings.Warn(
                "subnet-changes",
                $"subnet {subnets} is replaced by an automatic one, because {reason}. Update settings that name it, "
                    + "such as trusted proxies, or fixed addresses of projects that are down");
            return false;
        }

        return pools.Length > 0;
    }
}
