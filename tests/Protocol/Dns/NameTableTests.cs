using MeshNet.Protocol.Dns;
using static MeshNet.Protocol.Tests.Dns.MeshViews;

namespace MeshNet.Protocol.Tests.Dns;

public sealed class NameTableTests
{
    private const string ContainerId = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("web")]
    [InlineData("www")]
    [InlineData("0123456789ab")]
    [InlineData("web.demo")]
    [InlineData("www.demo")]
    [InlineData("0123456789ab.demo")]
    public void A_container_answers_to_its_name_aliases_and_short_id_with_and_without_the_network(string name)
    {
        NameTable table = Table(Network(1, "Demo", "10.0.0.0/24",
            Endpoint(1, "Web", "10.0.0.5", ContainerId, aliases: ["WWW", "0123456789ab"])));

        Assert.Equal(["10.0.0.5"], Addresses(table, name));
    }

    [Fact]
    public void A_link_leads_to_who_is_meant_before_any_name_does()
    {
        NetworkNames demo = new(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5"), Endpoint(2, "db", "10.0.0.6")));
        NameTable table = new([demo], [new("Backend", "web"), new("db", "web.demo")]);

        Assert.Equal(["10.0.0.5"], Addresses(table, "backend"));
        Assert.Equal(["10.0.0.5"], Addresses(table, "db"));
        Assert.Equal(["10.0.0.6"], Addresses(table, "db.demo"));
    }

    [Theory]
    [InlineData("0123456789abc")]
    [InlineData("0123456789a")]
    [InlineData("web.other")]
    [InlineData("demo")]
    [InlineData("web.demo.org")]
    [InlineData("nobody")]
    [InlineData(".demo")]
    [InlineData("")]
    public void Other_names_are_somebody_elses(string name)
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5", ContainerId)));

        Assert.Equal(NameAnswerKind.Unknown, Find(table, name).Kind);
    }

    [Fact]
    public void Names_and_networks_may_hold_dots()
    {
        NameTable table = Table(Network(1, "demo.lan", "10.0.0.0/24", Endpoint(1, "web.1", "10.0.0.5")));

        Assert.Equal(["10.0.0.5"], Addresses(table, "web.1"));
        Assert.Equal(["10.0.0.5"], Addresses(table, "web.1.demo.lan"));
    }

    [Fact]
    public void A_container_whose_name_is_not_known_yet_has_no_name()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "", "10.0.0.5")));

        Assert.Equal(NameAnswerKind.Unknown, Find(table, "").Kind);
        Assert.Equal(NameAnswerKind.NoData, Find(table, "5.0.0.10.in-addr.arpa", DnsType.Ptr).Kind);
    }

    [Theory]
    [InlineData(DnsType.Aaaa)]
    [InlineData(DnsType.Mx)]
    [InlineData(DnsType.Txt)]
    [InlineData(DnsType.Srv)]
    [InlineData((DnsType)65)]
    public void A_known_name_has_no_other_records_and_is_nobody_elses(DnsType type)
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5")));

        Assert.Equal(NameAnswerKind.NoData, Find(table, "web", type).Kind);
    }

    [Fact]
    public void A_network_of_both_families_has_each_name_and_pointer_twice()
    {
        Assert.True(Ipv6Subnet.TryParse("fd00:1::/64", out Ipv6Subnet ipv6));
        NetworkView network = Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5", aliases: ["shop"]));
        ImmutableSortedDictionary<string, string> auxiliary = network.Record.Auxiliary.Add("shop", "10.0.0.200");
        NameTable table = Table(network with { Record = network.Record with { Ipv6 = ipv6, Auxiliary = auxiliary } });

        Assert.Equal(["10.0.0.5"], Addresses(table, "web"));
        Assert.Equal(["10.0.0.200"], Addresses(table, "shop"));
        foreach (string name in new[] { "web.demo", "shop" })
        {
            NameAnswer answer = Find(table, name, DnsType.Aaaa);
            Assert.Equal("fd00:1::5", $"{answer.Ipv6Network?.Ipv6Of(Assert.Single(answer.Addresses))}");
        }

        string zeros = string.Concat(Enumerable.Repeat("0.", 23));
        Assert.Equal("web.demo", Find(table, $"5.{zeros}1.0.0.0.0.0.d.f.ip6.arpa", DnsType.Ptr).Pointer);
        Assert.Equal(NameAnswerKind.NoSuchName, Find(table, $"6.{zeros}1.0.0.0.0.0.d.f.ip6.arpa", DnsType.Ptr).Kind);
        Assert.Equal(NameAnswerKind.Unknown, Find(table, $"5.{zeros}2.0.0.0.0.0.d.f.ip6.arpa", DnsType.Ptr).Kind);
        Assert.Equal(NameAnswerKind.Unknown, Find(table, $"{zeros}1.0.0.0.0.0.d.f.ip6.arpa", DnsType.Ptr).Kind);
    }

    [Fact]
    public void A_known_name_has_nothing_in_another_class_and_other_names_are_somebody_elses()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5")));

        Assert.Equal(NameAnswerKind.NoData, table.Find(new DnsQuestion("web", DnsType.A, DnsClass.Chaos)).Kind);
        Assert.Equal(NameAnswerKind.Unknown, table.Find(new DnsQuestion("nobody", DnsType.A, DnsClass.Chaos)).Kind);
    }

    [Fact]
    public void All_that_share_an_alias_answer_to_it()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "web1", "10.0.0.9", aliases: ["web"]),
            Endpoint(2, "web2", "10.0.0.5", aliases: ["web"]),
            Endpoint(3, "web", "10.0.0.7")));

        Assert.Equal(["10.0.0.9", "10.0.0.5", "10.0.0.7"], Addresses(table, "web"));
    }

    [Theory]
    [InlineData("dnsrr", NameAnswerKind.Addresses)]
    [InlineData("one", NameAnswerKind.OneAddress)]
    public void A_network_can_answer_with_one_of_them_and_then_tasks_are_still_all(string mode, NameAnswerKind expected)
    {
        NetworkView network = Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "web1", "10.0.0.1", aliases: ["web"]),
            Endpoint(2, "web2", "10.0.0.2", aliases: ["web"]),
            Endpoint(3, "web3", "10.0.0.3", health: EndpointHealth.Unhealthy, aliases: ["web"]));
        NameTable table = Table(network with
        {
            Record = network.Record with { Options = network.Record.Options.Add("endpoint-mode", mode) },
        });

        foreach (string name in new[] { "web", "web.demo" })
        {
            Assert.Equal(expected, Find(table, name).Kind);
            Assert.Equal(["10.0.0.1", "10.0.0.2"], Find(table, name).Addresses.Select(Ipv4.ToText));
            Assert.Equal(["10.0.0.1", "10.0.0.2"], Addresses(table, $"tasks.{name}"));
        }
    }

    [Fact]
    public void A_name_with_an_auxiliary_address_is_answered_with_that_one_as_long_as_there_are_containers()
    {
        NetworkView network = Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "web1", "10.0.0.1", aliases: ["web"]),
            Endpoint(2, "web2", "10.0.0.2", aliases: ["web"]),
            Endpoint(3, "web3", "10.0.0.3", health: EndpointHealth.Stopping, aliases: ["web"]));
        NameTable table = Table(network with
        {
            Record = network.Record with
            {
                Auxiliary = network.Record.Auxiliary.Add("Web", "10.0.0.200").Add("router", "10.0.0.201"),
            },
        });

        Assert.Equal(["10.0.0.200"], Addresses(table, "web"));
        Assert.Equal(["10.0.0.1", "10.0.0.2"], Addresses(table, "tasks.web"));
        Assert.Equal("web.demo", Find(table, "200.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
        Assert.Equal(NameAnswerKind.Unknown, Find(table, "router").Kind);
        Assert.Equal(NameAnswerKind.NoSuchName, Find(table, "201.0.0.10.in-addr.arpa", DnsType.Ptr).Kind);
        VirtualIp address = Assert.Single(table.VirtualIps);
        Assert.Equal((Unit("10.0.0.200"), "10.0.0.1 10.0.0.2"), (address.Address, string.Join(' ', address.Containers.Select(Ipv4.ToText))));
    }

    [Fact]
    public void Who_serves_a_port_of_a_name_is_found()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "web1", "10.0.0.1", aliases: ["web"], ports: [new("tcp", 80, 80)]),
            Endpoint(2, "web2", "10.0.0.2", aliases: ["web"], ports: [new("udp", 80, 80), new("tcp", 79, 81)]),
            Endpoint(3, "web3", "10.0.0.3", aliases: ["web"]),
            Endpoint(4, "web4", "10.0.0.4", health: EndpointHealth.Unhealthy, aliases: ["web"], ports: [new("tcp", 80, 80)])));

        foreach (string name in new[] { "_80._tcp.web", "_80._tcp.web.demo", "_80._tcp.tasks.web" })
        {
            NameAnswer answer = Find(table, name, DnsType.Srv);
            Assert.Equal((NameAnswerKind.Service, (ushort)80), (answer.Kind, answer.Port));
            Assert.Equal(["web1.demo", "web2.demo"], answer.Hosts.AsEnumerable());
        }

        Assert.Equal(["web2.demo"], Find(table, "_80._udp.web", DnsType.Srv).Hosts.AsEnumerable());
    }

    [Theory]
    [InlineData("_81._tcp.web", DnsType.Srv, NameAnswerKind.NoData)]
    [InlineData("_80._tcp.web", DnsType.A, NameAnswerKind.NoData)]
    [InlineData("_80._tcp.nobody", DnsType.Srv, NameAnswerKind.Unknown)]
    [InlineData("_http._tcp.web", DnsType.Srv, NameAnswerKind.Unknown)]
    [InlineData("_65616._tcp.web", DnsType.Srv, NameAnswerKind.Unknown)]
    [InlineData("_80._tcp", DnsType.Srv, NameAnswerKind.Unknown)]
    public void Who_serves_no_port_of_a_name_is_nobody(string name, DnsType type, NameAnswerKind expected)
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.1", ports: [new("tcp", 80, 80)])));

        Assert.Equal(expected, Find(table, name, type).Kind);
    }

    [Fact]
    public void A_container_may_be_called_tasks_itself()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "tasks.web", "10.0.0.1"), Endpoint(2, "web", "10.0.0.2"), Endpoint(3, "tasks", "10.0.0.3")));

        Assert.Equal(["10.0.0.1"], Addresses(table, "tasks.web"));
        Assert.Equal(["10.0.0.3"], Addresses(table, "tasks"));
        Assert.Equal(NameAnswerKind.Unknown, Find(table, "tasks.nobody").Kind);
    }

    [Theory]
    [InlineData(EndpointHealth.Healthy, EndpointHealth.Unhealthy, "10.0.0.1")]
    [InlineData(EndpointHealth.None, EndpointHealth.Starting, "10.0.0.1")]
    [InlineData(EndpointHealth.Starting, EndpointHealth.Healthy, "10.0.0.2")]
    [InlineData(EndpointHealth.Healthy, EndpointHealth.None, "10.0.0.1 10.0.0.2")]
    [InlineData(EndpointHealth.Stopping, EndpointHealth.None, "10.0.0.2")]
    [InlineData(EndpointHealth.Unhealthy, EndpointHealth.Starting, "10.0.0.1 10.0.0.2")]
    public void Of_several_the_sick_and_the_starting_are_left_out_while_another_is_well(
        EndpointHealth first, EndpointHealth second, string expected)
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "a", "10.0.0.1", health: first, aliases: ["web"]),
            Endpoint(2, "b", "10.0.0.2", health: second, aliases: ["web"])));

        Assert.Equal(expected.Split(' '), Addresses(table, "web"));
        Assert.Equal(["10.0.0.1"], Addresses(table, "a"));
        Assert.Equal(["10.0.0.2"], Addresses(table, "b"));
    }

    [Fact]
    public void The_loser_of_a_name_answers_to_its_other_names_only()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "web", "10.0.0.5"),
            Endpoint(2, "web", "10.0.0.6", ContainerId, aliases: ["www"])));

        Assert.Equal(["10.0.0.5"], Addresses(table, "web"));
        Assert.Equal(["10.0.0.6"], Addresses(table, "www"));
        Assert.Equal(["10.0.0.6"], Addresses(table, "0123456789ab"));
        Assert.Equal("www.demo", Find(table, "6.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
    }

    [Fact]
    public void Of_two_that_claim_one_address_only_the_higher_block_version_has_names()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, "old", "10.0.0.5", blockVersion: 3),
            Endpoint(2, "new", "10.0.0.5", blockVersion: 4)));

        Assert.Equal(["10.0.0.5"], Addresses(table, "new"));
        Assert.Equal(NameAnswerKind.Unknown, Find(table, "old").Kind);
        Assert.Equal("new.demo", Find(table, "5.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
    }

    [Fact]
    public void Several_networks_are_searched_in_the_order_of_their_names()
    {
        MeshView view = View(
            Network(1, "zulu", "10.0.1.0/24", Endpoint(1, "web", "10.0.1.5")),
            Network(2, "alpha", "10.0.2.0/24", Endpoint(2, "web", "10.0.2.5")),
            Network(3, "elsewhere", "10.0.3.0/24", Endpoint(3, "db", "10.0.3.5")));

        NameTable table = NameTable.Build(view, [new NetworkId(1), new NetworkId(2), new NetworkId(9)]);

        Assert.Equal(["10.0.2.5"], Addresses(table, "web"));
        Assert.Equal(["10.0.1.5"], Addresses(table, "web.zulu"));
        Assert.Equal(NameAnswerKind.Unknown, Find(table, "db").Kind);
        Assert.Equal(NameAnswerKind.Unknown, Find(table, "db.elsewhere").Kind);
    }

    [Fact]
    public void An_address_points_to_its_holders_name_in_its_network()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5", aliases: ["www"])));

        Assert.Equal("web.demo", Find(table, "5.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
        Assert.Equal(NameAnswerKind.NoData, Find(table, "5.0.0.10.in-addr.arpa").Kind);
    }

    [Theory]
    [InlineData("6.0.0.10.in-addr.arpa", NameAnswerKind.NoSuchName)]
    [InlineData("5.1.0.10.in-addr.arpa", NameAnswerKind.Unknown)]
    [InlineData("0.0.10.in-addr.arpa", NameAnswerKind.Unknown)]
    [InlineData("1.5.0.0.10.in-addr.arpa", NameAnswerKind.Unknown)]
    [InlineData("256.0.0.10.in-addr.arpa", NameAnswerKind.Unknown)]
    [InlineData("in-addr.arpa", NameAnswerKind.Unknown)]
    [InlineData("5.0.0.10.ip6.arpa", NameAnswerKind.Unknown)]
    public void A_free_address_of_ours_has_no_name_and_others_are_somebody_elses(string name, NameAnswerKind expected)
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24", Endpoint(1, "web", "10.0.0.5")));

        Assert.Equal(expected, Find(table, name, DnsType.Ptr).Kind);
    }

    [Fact]
    public void A_pointer_leaves_out_names_that_dns_cannot_carry()
    {
        NameTable table = Table(Network(1, "demo", "10.0.0.0/24",
            Endpoint(1, new string('a', 64), "10.0.0.5", aliases: ["a..b", "short"])));

        Assert.Equal("short.demo", Find(table, "5.0.0.10.in-addr.arpa", DnsType.Ptr).Pointer);
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, false, true)]
    public void The_outside_is_asked_only_for_a_sandbox_with_a_network_that_reaches_it(bool first, bool second, bool expected)
    {
        NameTable table = Table(Network(1, "a", "10.0.0.0/24", first), Network(2, "b", "10.0.1.0/24", second));

        Assert.Equal(expected, table.AllowsOutside);
        Assert.False(NameTable.Empty.AllowsOutside);
    }

    private static NameTable Table(params NetworkView[] networks) =>
        NameTable.Build(View(networks), networks.Select(network => network.Id));

    private static NameAnswer Find(NameTable table, string name, DnsType type = DnsType.A) =>
        table.Find(new DnsQuestion(name, type, DnsClass.Internet));

    private static string[] Addresses(NameTable table, string name)
    {
        NameAnswer answer = Find(table, name);
        Assert.Equal(NameAnswerKind.Addresses, answer.Kind);
        return [.. answer.Addresses.Select(Ipv4.ToText)];
    }
}
