namespace MeshNet.Docker.Import.Bridges;

/// <summary>Whether the containers of a bridge are better served by one interface or by two.</summary>
internal sealed record NetworkShape(bool SingleInterface, string Reason)
{
    /// <summary>Follows the table in the manual's "One interface or two": the first row that fits decides.</summary>
    public static NetworkShape Recommend(LocalNetwork bridge, ImmutableArray<HostContainer> containers)
    {
        if (bridge.Internal)
        {
            return new(false, "the network is internal, so its containers get no second interface anyway");
        }

        if (NeedsForTwo(bridge, containers).FirstOrDefault() is { } listed)
        {
            return new(false, listed);
        }

        return NeedsForOne(bridge, containers).FirstOrDefault() is { } need
            ? new(true, need.Message)
            : new(false, "nothing here needs a single one, and with two Docker still lists the containers' ports");
    }

    /// <summary>Warns of the needs that this shape does not meet.</summary>
    public void Check(LocalNetwork bridge, ImmutableArray<HostContainer> containers, Findings findings)
    {
        if (bridge.Internal)
        {
            return;
        }

        foreach (string need in SingleInterface ? NeedsForTwo(bridge, containers) : [])
        {
            findings.Warn("needs-port-list", $"{need}, but with one interface Docker lists none: name the port");
        }

        foreach (Need need in SingleInterface ? [] : NeedsForOne(bridge, containers))
        {
            findings.Warn(need.Code, $"{need.Message}, but with two interfaces {need.Consequence}");
        }

        findings.Warn(
            "ports-unlisted",
            containers.Where(container => SingleInterface && container.PublishesPorts),
            "published ports keep working, but 'docker ps' no longer shows them. 'meshnet status' does");
        string ports = SingleInterface ? ", and none of their ports on this network" : "";
        findings.Warn(
            "reads-docker-api",
            containers.Where(container => container.MountsDockerSocket),
            $"Docker's socket shows only this host's containers{ports}. MeshNet's Docker API shows those of all hosts");
    }

    private static IEnumerable<string> NeedsForTwo(LocalNetwork bridge, ImmutableArray<HostContainer> containers) =>
        from container in containers
        where container.PortListUse.Length > 0 && container.On(bridge.Name) is not null
        select $"container {container.Name} {container.PortListUse}, so a tool needs Docker's list of ports";

    private static IEnumerable<Need> NeedsForOne(LocalNetwork bridge, ImmutableArray<HostContainer> containers)
    {
        foreach (HostContainer container in containers)
        {
            if (container.On(bridge.Name) is not { } attachment)
            {
                continue;
            }

            if (container.BoundAddresses.Intersect([attachment.Address, attachment.Ipv6Address]).Any())
            {
                yield return new(
                    "bound-to-eth0",
                    $"container {container.Name} listens only at its address on eth0",
                    "published ports arrive on eth1: make it listen at 0.0.0.0");
            }
            else if (container is { ConfiguresInterfaces: true, PublishesPorts: true })
            {
                yield return new(
                    "expects-eth0",
                    $"container {container.Name} may expect all traffic on eth0, as VPN servers and Pi-hole do",
                    "outside traffic uses eth1: configure it for both");
            }
        }

        foreach (HostContainer container in containers.Where(one => AddressUses.GatewaysOf(one, bridge.Pools).Any()))
        {
            yield return new(
                "host-at-gateway",
                $"container {container.Name} reaches the host at the gateway's address",
                "that address does not lead to the host");
        }

        if (bridge.EnablesIpv6)
        {
            yield return new(
                "outbound-ipv6",
                "the bridge has IPv6",
                "outbound IPv6 needs the setting egress.docker-gwbridge-ipv6-subnet");
        }
    }

    private sealed record Need(string Code, string Message, string Consequence);
}
