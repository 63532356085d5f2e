namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>
/// Who answers whom, as the manual says. It uses no code of the product. Containers on Docker's bridge get the same
/// rules, so a wrong rule fails for them too.
/// </summary>
internal static class Model
{
    public static IEnumerable<Probe> Probes(World world)
    {
        Client[] containers = [.. world.Running.Select(container => Client.On(container.Host, container))];
        Client[] all =
            [Client.Internet, Client.Lan, .. Topology.Members.Select(host => Client.On(host)), .. containers];
        return
        [
            .. from client in all
               from host in Topology.Hosts
               where client.IsAtHome || !Topology.IsAtHome(host)
               from port in Topology.Ports
               from probe in AtHost(world, client, host, port)
               select OutsideModel.Restrict(probe, Owners(world.Running, host, port), host, SourceAt(client, host)),
            .. containers.SelectMany(Outbound),
            .. containers.SelectMany(client => ByAddress(world, client)),
            .. containers.SelectMany(client => ByName(world, client)),
        ];
    }

    /// <summary>The containers that asked for this port on this host.</summary>
    public static Owner[] Owners(IEnumerable<Container> containers, int host, Port port) =>
    [
        .. from container in containers
           from mapping in container.Ingress.Where(mapping => mapping.OpensOn(host, container))
               .Concat(container.Host == host ? container.Published : [])
           where mapping.Port == port
           select new Owner(container, mapping),
    ];

    /// <summary>Whether what was drawn calls for a notice: docs/reference/notices.md.</summary>
    public static bool Explains(World world, Reported notice)
    {
        Container[] all = [.. world.Containers.Append(world.Rival).OfType<Container>()];
        Container[] named = [.. all.Where(one => notice.Words.Contains(one.Name))];
        return notice.Code switch
        {
            // The probes ask for what each list forbids.
            "egress-refused" => named.Any(one => one.Host == notice.Host && one.Egress is not null),
            "egress-lookup-refused" => named.Any(one => one.Host == notice.Host && EgressModel.RestrictsLookups(one)),
            "ingress-closed-on-public-hosts" =>
                named.Any(one => Topology.IsAtHome(one.Host) && one.Ingress.Any(mapping => mapping.Hosts is null)),
            "ingress-ipv6-proxied" => all.Any(one => one.Networks.Any(network => network.HasIpv6)
                && one.Ingress.Any(mapping => mapping.OpensOn(notice.Host, one))),
            "ipv6-without-egress" => world.Networks.Any(one => one.HasIpv6 && notice.Words.Contains(one.Name)),
            _ => false,
        };
    }

    /// <summary>Published ports and ingress: docs/concepts/bridge-differences.md, docs/guides/ingress.md.</summary>
    private static IEnumerable<Probe> AtHost(World world, Client client, int host, Port port)
    {
        Owner[] owners = Owners(world.Running, host, port);
        string[] all = [.. owners.Select(owner => owner.Server)];
        string[] nearest = [.. owners
            .GroupBy(owner => Distance(host, owner.Container.Host), owner => owner.Server)
            .OrderBy(group => group.Key).Take(1).SelectMany(group => group)];
        string address = Topology.Ipv4Of(host);
        Probe probe = new(client, address, port, EgressModel.Allows(client.Container, address, port) ? nearest : [])
        {
            Owners = all,
        };

        // Docker's proxy answers its own host's containers from their gateway's address, also on a bridge.
        bool passesProxy = port.IsUdp && client.Container?.Host == host && owners.Any(one => one.HasDockersProxy);

        // A host drops packets from its own address: docs/guides/publish-from-home.md.
        bool mayReturn = client.Host == Topology.Rented && host == Topology.Edge;
        yield return probe with { Source = SourceAt(client, host), MayBeClosed = passesProxy || mayReturn };
        if (client.Host == host && client.Container is null)
        {
            yield return probe with { Target = "127.0.0.1" };
        }

        if (client.Host is null && host != Topology.Edge)
        {
            yield return probe with { Target = Topology.Ipv6Of(host), MayBeClosed = owners.Any(one => one.LacksIpv6) };
        }

        if (client.Host is null && port.IsUdp)
        {
            // A flow may stay with its replica when a nearer one starts, or be the replies to a container's own call.
            string[] callers = [.. CallersThrough(world, client, host, port)];
            yield return probe with
            {
                IsFlow = true,
                Servers = [.. all, .. callers],
                Owners = [.. all, .. callers],
                Source = SourceAt(client, host),
                MayBeClosed = callers.Length > 0,
            };
        }
    }

    /// <summary>
    /// The containers that call the internet's peer through the edge, whose NAT keeps their port. Docker's bridge does
    /// the same, as <see cref="Comparison.BridgeComparisonTests"/> shows.
    /// </summary>
    private static IEnumerable<string> CallersThrough(World world, Client client, int host, Port port) =>
        from container in world.Containers
        where client == Client.Internet && host == Topology.Edge && container.Egress == EgressModel.ThroughEdge
        where !Topology.IsAtHome(container.Host) && container.CallsPeerFrom(port.Number)
        select container.Name;

    private static int Distance(int host, int other) =>
        host == other ? 0 : Topology.IsAtHome(host) && Topology.IsAtHome(other) ? 1 : 2;

    /// <summary>Clients inside the mesh may pass a proxy or hairpin NAT, so their address is not promised.</summary>
    private static string? SourceAt(Client client, int host) => client switch
    {
        { Host: not null } => null,
        { IsAtHome: false } => Topology.Internet,
        _ => Topology.IsAtHome(host) ? Topology.Router : Topology.PublicAddressOf(2),
    };

    private static IEnumerable<Probe> Outbound(Client client)
    {
        Container container = client.Container!;
        int exit = container.Egress == EgressModel.ThroughEdge ? Topology.Edge : container.Host;
        foreach (Port port in Topology.Protocols.Select(protocol => new Port(Topology.OutsidePort, protocol)))
        {
            yield return To(EgressModel.InternetName, port, "internet", Topology.PublicAddressOf(exit));
            if (client.IsAtHome)
            {
                yield return To(Topology.Router, port, "router", Topology.Ipv4Of(container.Host));
            }
        }

        if (EgressModel.RestrictsLookups(container))
        {
            string name = $"{container.Name}.{EgressModel.ForbiddenDomain}";
            yield return new(client, name, new(Topology.OutsidePort, "tcp"), []) { IsForbiddenLookup = true };
        }

        Probe To(string target, Port port, string server, string source) =>
            new(client, target, port, EgressModel.Allows(container, target, port) ? [server] : []) { Source = source };
    }

    /// <summary>Every address of every other container, also on the networks that the client is not on.</summary>
    private static IEnumerable<Probe> ByAddress(World world, Client client) =>
        from server in world.Running
        where server != client.Container
        from network in server.Networks
        from family in network.HasIpv6 ? new[] { 4, 6 } : [4]
        from number in server.HasSidecar ? new[] { Container.OwnPort, Container.SidecarPort } : [Container.OwnPort]
        from protocol in Topology.Protocols
        let port = new Port(number, protocol)
        let isOpen = Accepts(server, network, client.Container!, port)

        // Whether other networks reach a published port at a bridge's own address depends on Docker's version.
        where isOpen || !network.IsBridge || server.Published.All(mapping => mapping.Target != number)
        select new Probe(client, Inventory.Key(server, network, family), port, isOpen ? [server.ServerAt(number)] : [])
        {
            Source = Inventory.Key(client.Container!, network, family),
        };

    /// <summary>A name leads to any container that has it on a shared network: docs/guides/dns.md.</summary>
    private static IEnumerable<Probe> ByName(World world, Client client)
    {
        Port port = new(Container.OwnPort, "tcp");
        IEnumerable<string?> names = world.Containers.SelectMany(one => new[] { one.Name, one.Alias });
        bool hasProjects = names.Contains(Projects.Database);
        foreach (string name in names.OfType<string>().Union(hasProjects ? Projects.Names : []))
        {
            if (Projects.Names.Contains(name))
            {
                Container[] meant = Projects.DatabasesOf(world, client.Container!, name);
                string[] running = [.. meant.Where(one => one.IsRunning).Select(one => one.Name)];

                // Of two copies on other hosts, the model does not know which one the mesh took for the older.
                bool mayBeStopped = running.Length < meant.Length;
                yield return new(client, name, port, running) { Owners = running, MayBeClosed = mayBeStopped };
                continue;
            }

            ILookup<bool, string> byIsOpen = (
                from server in world.Running
                from network in server.Networks.Intersect(client.Container!.Networks)
                where server.Name == name || server.HasAlias(name, network)
                select (server.Name, IsOpen: Accepts(server, network, client.Container!, port)))
                .ToLookup(found => found.IsOpen, found => found.Name);
            yield return new(client, name, port, [.. byIsOpen[true]])
            {
                MayBeClosed = byIsOpen.Contains(false),
                MayLag = true,
            };
        }
    }

    /// <summary>docs/guides/policy.md.</summary>
    private static bool Accepts(Container server, Network network, Container client, Port port)
    {
        if (!client.Networks.Contains(network))
        {
            return false;
        }

        if (network.IsBridge || server == client)
        {
            return true;
        }

        return server.Allowed.Length == 0 ? !network.IsClosed : server.Allowed.Any(rule => (rule.Port ?? port) == port
            && (rule.Sender is null || rule.Sender == client.Name || client.HasAlias(rule.Sender, network)));
    }
}

/// <summary>A problem or a notice in a host's status.</summary>
internal sealed record Reported(int Host, string Code, string Message)
{
    public string[] Words => $"{this}".Split(' ', ',', ':');

    public override string ToString() => $"{Topology.NameOf(Host)}: {Message}";
}

internal sealed record Owner(Container Container, Mapping Mapping)
{
    public string Server => Container.ServerAt(Mapping.Target);

    /// <summary>A labelled container's published ports need a setting for that: docs/guides/ipv6.md.</summary>
    public bool LacksIpv6 => Container.Published.Contains(Mapping)
        && Container.IsLabelled
        && Container.Networks[0] is not { Shape: Shape.OneInterface, HasIpv6: true };

    public bool HasDockersProxy => Container.Published.Contains(Mapping) && Container.HasDockersNat;
}
