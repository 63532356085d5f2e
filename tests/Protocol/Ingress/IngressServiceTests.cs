using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Tests.Dns;

namespace MeshNet.Protocol.Tests.Ingress;

public sealed class IngressServiceTests
{
    private static readonly NodeId Other = new(2);
    private static readonly NodeId Third = new(3);

    [Fact]
    public void Containers_that_share_a_name_are_one_service_and_who_came_first_has_the_port()
    {
        EndpointView web1 = Member(1, "web1", since: 5, "web");
        EndpointView web2 = Member(2, "web2", since: 9, "Web");
        EndpointView shop = Member(3, "shop", since: 7);

        IngressService service = Assert.Single(AllOf(View(web1, web2, shop)));
        Assert.Equal(("80/tcp", "web"), (service.Place, service.Name));
        Assert.Equal([web1, web2], service.Members.Select(member => member.Endpoint));
        Assert.Equal([shop], service.Losers.Select(member => member.Endpoint));
    }

    [Fact]
    public void A_container_on_two_networks_is_one_member()
    {
        EndpointView here = Member(1, "web1", since: 5, "web");
        EndpointView there = Member(2, "web1", since: 6, "web") with { Record = here.Record with { Ingress = [Port(6)] } };
        MeshView view = MeshViews.View(MeshViews.Network(1, "demo", "10.0.0.0/24", here), MeshViews.Network(2, "back", "10.0.1.0/24", there));
        IngressService service = Assert.Single(AllOf(view));
        Assert.Single(service.Members);
        Assert.Empty(service.Losers);
    }

    /// <summary>Else a service would lose its port to a later one when its containers are replaced one by one.</summary>
    [Fact]
    public void A_later_container_takes_over_since_when_its_service_has_the_port()
    {
        NetworkView network = MeshViews.Network(1, "demo", "10.0.0.0/24", Member(1, "web1", since: 5, "web"), Member(3, "shop", since: 7));
        Assert.Equal(5UL, Claim("web2", "web"));
        Assert.Equal(7UL, Claim("shop2", "shop"));
        Assert.Equal(100UL, Claim("other"));

        ulong Claim(string name, params string[] aliases) => Assert.Single(IngressService.Claim(
            network, new EndpointId(9), MeshViews.Endpoint(9, name, "10.0.0.9", aliases: aliases).Record, [Port(0)], () => 100)).Since;
    }

    [Fact]
    public void Containers_here_come_first_and_other_hosts_get_a_share_for_each_of_theirs()
    {
        EndpointView here = Member(1, "web1", since: 1, "web");
        EndpointView[] elsewhere = [Member(2, "web2", 2, "web") with { Owner = Other }, Member(3, "web3", 3, "web") with { Owner = Other }, Member(4, "web4", 4, "web") with { Owner = Third }];
        Assert.Equal("10.9.0.1:8080 x1", Route([here, .. elsewhere]));
        Assert.Equal("192.0.2.2:80 x2, 192.0.2.3:80 x1", Route(elsewhere));
    }

    [Fact]
    public void Who_is_not_well_or_silent_is_left_out_while_there_are_others()
    {
        EndpointView sick = Member(1, "web1", 1, "web");
        sick = sick with { Record = sick.Record with { Health = EndpointHealth.Stopping } };
        EndpointView other = Member(2, "web2", 2, "web") with { Owner = Other };
        EndpointView third = Member(3, "web3", 3, "web") with { Owner = Third };
        Assert.Equal("192.0.2.2:80 x1", Route([sick, other]));
        Assert.Equal("192.0.2.3:80 x1", Route([sick, other, third], Other));
        Assert.Equal("192.0.2.2:80 x1", Route([sick, other], Other));
        Assert.Equal("10.9.0.1:8080 x1", Route([sick]));
    }

    [Theory]
    [InlineData(EndpointHealth.Healthy, false, 3u)]
    [InlineData(EndpointHealth.Unhealthy, false, 2u)]
    [InlineData(EndpointHealth.Healthy, true, 2u)]
    public void Ingress_and_nearest_prefer_a_plain_path_while_its_container_can_serve(
        EndpointHealth health, bool isDead, uint chosen)
    {
        EndpointView near = Member(3, "web3", 3, "web");
        near = near with { Owner = Third, IsOnDeadHost = isDead, Record = near.Record with { Health = health } };
        MeshView view = View(Member(2, "web2", 2, "web") with { Owner = Other }, near);
        view = view with
        {
            Nodes = view.Nodes.SetItem(view.Self, view.Nodes[Third] with { Vtep = IPAddress.Parse("192.0.2.1") }),
            Paths = view.Paths.Add(Other, new(Inbound.Translated)),
        };

        IngressTarget target = Assert.Single(Routes(view)[0].Targets);
        Assert.Equal(new HostPaths(view).AddressesOf(new(chosen)).Source, target.Address);
        NameAnswer answer = NameTable.Build(view, [new(1)]).Find(new("nearest.web", DnsType.A, DnsClass.Internet));
        Assert.Equal(MeshViews.Unit($"10.0.0.{chosen}"), Assert.Single(answer.Addresses));
    }

    /// <summary>Another program may answer there.</summary>
    [Fact]
    public void A_host_that_has_not_opened_the_port_gets_nothing()
    {
        MeshView view = View(Member(2, "web2", 2, "web") with { Owner = Other });
        Assert.Empty(Assert.Single(Routes(view with { Ingress = view.Ingress.SetItem(Other, new([new("udp", 80, 80)])) })).Targets);
    }

    [Fact]
    public void A_host_is_reached_by_its_transit_address_without_having_opened_the_port()
    {
        MeshView view = View(Member(2, "web2", 2, "web") with { Owner = Other });
        view = view with { Nodes = view.Nodes.SetItem(view.Self, view.Nodes[Third]), Ingress = view.Ingress.Clear(), Paths = view.Paths.Add(Other, new(Inbound.Translated)) };

        Assert.Equal(new HostPaths(view).AddressesOf(Other).Source, Assert.Single(Assert.Single(Routes(view)).Targets).Address);
    }

    [Fact]
    public void Ipv6_goes_only_to_hosts_that_announce_it_and_not_from_their_own_addresses()
    {
        MeshView view = View(Member(2, "web2", 2, "web") with { Owner = Other }, Member(3, "web3", 3, "web") with { Owner = Third });
        view = view with { Nodes = view.Nodes.SetItem(view.Self, view.Nodes[Third] with { Vtep = IPAddress.Parse("192.0.2.99") }) };
        Assert.Empty(Ipv6Ingress.Extend(Routes(view)[0], view, []).Ipv6Targets);

        view = view with { Ingress = view.Ingress.SetItem(Other, new([]) { Ipv6Ports = [new("tcp", 80, 80)], Ipv6Addresses = [IPAddress.Parse("2001:db8::2")] }) };
        IngressRoute route = Ipv6Ingress.Extend(Routes(view)[0], view, []);

        Assert.Equal(2, route.Targets.Length);
        Assert.Equal(TransitPlan.Ipv6Of(new HostPaths(view).AddressesOf(Other).Source), Assert.Single(route.Ipv6Targets).Address);
        Assert.Equal(IPNetwork.Parse("2001:db8::2/128"), Assert.Single(route.ProxiedClients));
    }

    [Theory]
    [InlineData("tcp", 8080, 1)]
    [InlineData("udp", 8080, 0)]
    [InlineData("tcp", 80, 0)]
    public void Ipv6_goes_only_to_a_container_that_listens_for_it_at_the_port(string protocol, ushort port, int targets)
    {
        MeshView view = View(Member(1, "web1", 1, "web"));
        Ipv6Listener listener = new(IPAddress.Parse("10.9.0.1"), IPAddress.Parse("fd00::1"), protocol, port);

        Assert.Equal(targets, Ipv6Ingress.Extend(Routes(view)[0], view, [listener]).Ipv6Targets.Length);
    }

    [Theory]
    [InlineData("192.168.1.10", "192.168.1.11", "80", true)]
    [InlineData("192.168.1.10", "192.0.2.10", "80", false)]
    [InlineData("192.168.1.10", "2001:db8::1", "80", false)]
    [InlineData("192.168.1.10", "192.0.2.10", "80@server", true)]
    [InlineData("192.0.2.11", "192.0.2.10", "80", true)]
    [InlineData("192.0.2.11", "192.168.1.10", "80", true)]
    public void A_port_opens_on_a_public_host_only_if_the_label_names_it_or_the_containers_host_is_public_too(
        string home, string server, string label, bool opens)
    {
        EndpointView member = Member(1, "web1", 1, "web");
        MeshView view = View(member with { Record = member.Record with { Ingress = IngressLabel.Read(label).Ports } });
        NodeRecord entry = new("server", IPAddress.Parse(server), 1500, "1");
        view = view with
        {
            Nodes = view.Nodes.Clear().Add(member.Owner, new("home", IPAddress.Parse(home), 1500, "1")),
        };
        IngressServices services = new();
        services.Follow(view);

        view = view with { Nodes = view.Nodes.Add(Third, entry) };
        services.Follow(view);

        Assert.Equal(opens, IngressLimits.None.FindExclusion(services.All[0], entry) is null);
        Dictionary<string, uint> places = new() { [member.Record.ContainerId] = 1 };
        IngressRoute route = IngressRoute.Of(services.All[0], view, new HashSet<NodeId>(), places);
        Assert.Equal(opens, !route.Entries[0].Targets.IsEmpty);
    }

    [Theory]
    [InlineData("80", true)]
    [InlineData("80/TCP @ other + Edge", true)]
    [InlineData("80@edge.example.org", true)]
    [InlineData("80@edg", false)]
    public void A_label_names_the_hosts_of_a_port_with_or_without_their_domain(string label, bool opens)
    {
        EndpointView member = Member(1, "web1", 1, "web");
        IngressService service = AllOf(View(member with { Record = member.Record with { Ingress = IngressLabel.Read(label).Ports } }))[0];
        NodeRecord edge = new("edge.example.org", IPAddress.Loopback, 1500, "1");

        Assert.Equal(opens, IngressLimits.None.FindExclusion(service, edge) is null);
        Assert.NotNull((IngressLimits.None with { IsEnabled = false }).FindExclusion(service, edge));
    }

    [Theory]
    [InlineData("80@")]
    [InlineData("80@a@b")]
    [InlineData("80@a b")]
    public void A_port_with_unreadable_hosts_opens_nowhere(string label) => Assert.True(IngressLabel.Read(label) is { Ports: [], Problem: not null });

    [Theory]
    [InlineData("100-199", "150", "100-199/tcp")]
    [InlineData("150", "100-199", "150/tcp")]
    [InlineData("199-300", "100-199", "199-300/tcp")]
    [InlineData("200-300", "100-199", "100-199/tcp 200-300/tcp")]
    [InlineData("100-199/udp", "150", "100-199/udp 150/tcp")]
    public void The_earlier_of_two_overlapping_claims_keeps_its_ports(string first, string second, string open)
    {
        ImmutableArray<IngressService> services = AllOf(View(Labelled(1, first), Labelled(2, second)));

        Assert.Equal(open, string.Join(' ', services.Select(service => service.Place)));
        Assert.Equal(2 - services.Length, services.Sum(service => service.Losers.Length));
    }

    [Theory]
    [InlineData("100-299", null)]
    [InlineData("100-300", "its port 300 is not in meshnet.ingress.ports")]
    [InlineData("99-100", "its port 99 is not in meshnet.ingress.ports")]
    public void A_range_opens_only_if_the_settings_list_all_of_it(string label, string? exclusion)
    {
        IngressLimits limits = IngressLimits.None with { Ports = [new("tcp", 200, 299), new("tcp", 100, 199)] };
        NodeRecord host = new("edge", IPAddress.Loopback, 1500, "1");

        Assert.Equal(exclusion, limits.FindExclusion(AllOf(View(Labelled(1, label)))[0], host));
    }

    [Fact]
    public void A_record_keeps_its_ranges_and_names_no_host_that_an_earlier_version_knows()
    {
        EndpointRecord record = Labelled(1, "100-199/udp@a+b, 21, 300-309:400-409").Record with
        {
            Allow = [AllowRule.Of("", new("udp", 5, 9)), new("web", "tcp", 80)],
        };

        EndpointRecord read = EndpointRecord.Decode(record.Encode());

        Assert.Equal(record.Ingress.AsEnumerable(), read.Ingress);
        Assert.Equal(record.Allow!.Value.AsEnumerable(), read.Allow!.Value);
        Assert.Equal("hosts of 0.4.0 or later:199:a,b", read.Ingress[1].EncodedHosts);
    }

    [Fact]
    public void Each_host_leads_only_to_the_containers_that_name_it_in_both_families()
    {
        MeshView view = View(Naming(1, "node2"), Naming(3, "node1") with { Owner = Third });
        view = view with { Nodes = view.Nodes.SetItem(view.Self, view.Nodes[Third] with { Name = "node1" }) };
        Ipv6Listener listener = new(IPAddress.Parse("10.9.0.1"), IPAddress.Parse("fd00::1"), "tcp", 8080);

        IngressRoute route = Ipv6Ingress.Extend(Routes(view)[0], view, [listener]);

        Assert.Equal(new HostPaths(view).AddressesOf(Third).Source, Assert.Single(route.Targets).Address);
        Assert.Empty(route.Ipv6Targets);
        IngressEntry entry = Assert.Single(route.Entries);
        Assert.Equal(new HostPaths(view).AddressesOf(Other).Source, entry.Peer);
        Assert.Equal(listener.Ipv4, Assert.Single(entry.Targets).Address);
        Assert.Equal(listener.Ipv6, Assert.Single(entry.Ipv6Targets).Address);
        Assert.True(Ipv6Ingress.IsServedHere(route));
    }

    [Fact]
    public void A_hop_avoids_a_hosts_own_port_if_a_container_there_is_only_for_that_host() =>
        Assert.Equal("", Route([Naming(2, null) with { Owner = Other }, Naming(3, "node2") with { Owner = Other }]));

    private static EndpointView Naming(uint id, string? hosts)
    {
        EndpointView member = Member(id, $"web{id}", id, "web");
        return member with { Record = member.Record with { Ingress = [Port(id) with { Hosts = hosts }] } };
    }

    private static EndpointView Labelled(uint id, string label)
    {
        EndpointView member = Member(id, $"game{id}", id);
        IEnumerable<IngressPort> ports = IngressLabel.Read(label).Ports.Select(port => port with { Since = id });
        return member with { Record = member.Record with { Ingress = [.. ports] } };
    }

    private static string Route(EndpointView[] members, params NodeId[] silent) =>
        string.Join(", ", Assert.Single(Routes(View(members), silent)).Targets.Select(target => $"{target.Address}:{target.Port} x{target.Members}"));

    private static IngressRoute[] Routes(MeshView view, params NodeId[] silent) =>
    [
        .. AllOf(view).Select(service => IngressRoute.Of(
            service, view, silent.ToHashSet(), new Dictionary<string, uint> { [ContainerOf(1)] = MeshViews.Unit("10.9.0.1") })),
    ];

    private static ImmutableArray<IngressService> AllOf(MeshView view)
    {
        IngressServices services = new();
        services.Follow(view);
        return services.All;
    }

    private static MeshView View(params EndpointView[] endpoints) => MeshViews.View(MeshViews.Network(1, "demo", "10.0.0.0/24", endpoints)) with
    {
        Nodes = new[] { Other, Third }.ToImmutableSortedDictionary(
            node => node, node => new NodeRecord($"node{node.Value}", IPAddress.Parse($"192.0.2.{node.Value}"), 1500, "1")
            {
                JoinedOver = [IPNetwork.Parse("192.0.2.0/24")],
            }),
        Ingress = new[] { Other, Third }.ToImmutableSortedDictionary(node => node, _ => new IngressRecord([new("tcp", 80, 80)])),
    };

    private static EndpointView Member(uint id, string name, ulong since, params string[] aliases)
    {
        EndpointView endpoint = MeshViews.Endpoint(id, name, $"10.0.0.{id}", ContainerOf(id), aliases: [.. aliases, ContainerOf(id)[..12]]);
        return endpoint with { Record = endpoint.Record with { Ingress = [Port(since)] } };
    }

    private static string ContainerOf(uint id) => $"{id:x12}{new string('0', 52)}";

    private static IngressPort Port(ulong since) => new("tcp", 80, 8080, since);
}
