using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;
using static MeshNet.Protocol.Tests.Dns.MeshViews;

namespace MeshNet.Protocol.Tests.Dns;

/// <summary>A name leads to the data that it led to on the bridge. The last digit of an address is its host.</summary>
public sealed class ProjectNamesTests
{
    private static readonly ListedService s_db = new("shop", "db", "");
    private static readonly ContainerDns s_onBridge = new() { LocalNetworks = [new("shop_default", false, false, 0)] };

    [Theory]
    [InlineData("db", "1 3")]
    [InlineData("tasks.db", "1 3")]
    [InlineData("nearest.db", "1")]
    [InlineData("db.proxy", "1 3")]
    [InlineData("db.wiki", "2")]
    [InlineData("tasks.db.wiki", "2")]
    [InlineData("db.wiki.proxy.meshnet.internal", "2")]
    [InlineData("db.blog", "Unknown")]
    [InlineData("db.host2", "2")]
    public void The_own_project_comes_first_and_qualified_names_reach_the_other(string name, string hosts) =>
        Assert.Equal(hosts, Ask(Table(Proxy([Db(1, "shop"), Db(2, "wiki"), Db(3, "shop")])), name));

    [Theory]
    [InlineData("wiki", 1, "")]
    [InlineData("wiki", 3, "")]
    [InlineData("wiki", 1, "shop_default")]
    [InlineData(null, 1, "")]
    public void A_stopped_service_keeps_its_names(string? rival, uint host, string bridge)
    {
        ListedService stopped = new("shop", "postgres", bridge) { Aliases = ["DB"] };

        Assert.Equal("NoSuchName", Ask(Table(Proxy([Db(2, rival)], (host, stopped)), s_onBridge)));
    }

    [Theory]
    [InlineData(1, "shop_back")]
    [InlineData(3, "shop_default")]
    public void A_name_on_a_bridge_that_the_container_is_not_on_hides_nothing(uint host, string bridge) =>
        Assert.Equal("2", Ask(Table(Proxy([Db(2, "wiki")], (host, s_db with { Bridge = bridge })), s_onBridge)));

    [Theory]
    [InlineData(2, "Unknown")]
    [InlineData(1, "9")]
    public void Docker_answers_for_the_own_bridge_unless_it_knows_the_rival(uint rivalHost, string answer)
    {
        NetworkView proxy = Proxy([Db(rivalHost, "wiki")], (1, s_db with { Bridge = "shop_default" }));

        Assert.Equal(answer, Ask(Table(proxy, s_onBridge, LocalNames.Empty.With("db", "shop_default", 9))));
    }

    [Theory]
    [InlineData(true, "Unknown")]
    [InlineData(false, "NoSuchName")]
    public void The_own_bridge_comes_before_the_same_project_on_another_host(bool isRunning, string answer)
    {
        NetworkView proxy = Proxy([Db(2, "shop")], (1, s_db with { Bridge = "shop_default" }));
        LocalNames local = isRunning ? LocalNames.Empty.With("db", "shop_default", 9) : LocalNames.Empty;

        Assert.Equal(answer, Ask(Table(proxy, s_onBridge, local)));
    }

    [Fact]
    public void A_choice_comes_before_the_own_bridge()
    {
        NetworkView proxy = Proxy([Copy(1), Copy(2)], (1, s_db with { Bridge = "shop_default" })) with
        {
            Choices = MeshView.NoChoices.Add("shop/db", new("shop/db", 1, ServiceUse.Host) { Host = new(2) }),
        };

        Assert.Equal("2", Ask(Table(proxy, s_onBridge, LocalNames.Empty.With("db", "shop_default", 9))));
    }

    [Fact]
    public void An_ambiguous_name_leads_nowhere_and_is_reported()
    {
        List<string> reported = [];
        NameTable table = new([new(Proxy([Db(2, "shop"), Db(3, "wiki")]))])
        {
            OnAmbiguous = (_, name) => reported.Add(name),
        };

        Assert.Equal(("NoSuchName", "2"), (Ask(table), Ask(table, "db.shop")));
        Assert.Equal(["db"], reported);
    }

    [Theory]
    [InlineData("a.app.test", "1")]
    [InlineData("a.b.app.test", "1")]
    [InlineData("a.api.app.test", "2")]
    [InlineData("a.app.test.proxy.meshnet.internal", "1")]
    [InlineData("www.app.test", "3")]
    [InlineData("stopped.app.test", "Unknown")]
    [InlineData("app.test", "Unknown")]
    [InlineData("a.myapp.test", "Unknown")]
    public void A_wildcard_answers_the_names_below_it_that_no_container_has(string name, string answer)
    {
        string[] aliases = ["*.App.test", "*.api.app.test", "www.app.test"];
        EndpointView[] endpoints =
            [.. aliases.Select((alias, at) => Endpoint((uint)at, $"c{at}", $"10.0.0.{at + 1}", aliases: [alias]))];

        Assert.Equal(answer, Ask(Table(Proxy(endpoints, (1, new("", "stopped.app.test", "")))), name));
    }

    [Fact]
    public void Other_records_below_a_wildcard_still_come_from_public_DNS()
    {
        NameTable table = Table(Proxy([Endpoint(1, "proxy1", "10.0.0.1", aliases: ["*.app.test"])]));

        Assert.True(table.Find(new("_acme-challenge.app.test", (DnsType)16, DnsClass.Internet)).MayBePublic);
    }

    [Fact]
    public void The_own_project_comes_before_another_on_a_local_bridge()
    {
        ContainerDns container = new() { LocalNetworks = [new("alpha", false, false, 0)] };

        Assert.Equal("3", Ask(Table(Proxy([Db(3, "shop")]), container, LocalNames.Empty.With("db", "alpha", 9))));
    }

    [Fact]
    public void Only_a_contested_name_waits_for_the_project_of_a_starting_container()
    {
        Assert.True(Table(Proxy([Db(2, "wiki")], (1, s_db)), project: null).IsUndecided("db"));
        Assert.False(Table(Proxy([Db(2, "shop")], (1, s_db)), project: null).IsUndecided("db"));
        Assert.False(Table(Proxy([Db(2, "wiki")], (1, s_db))).IsUndecided("db"));
    }

    [Theory]
    [InlineData(1, "db", "1")]
    [InlineData(2, "db", "2")]
    [InlineData(3, "db", "2")]
    [InlineData(3, "nearest.db", "2")]
    [InlineData(3, "db.proxy", "2")]
    [InlineData(3, "db.host1", "1")]
    [InlineData(3, "tasks.db", "1 2")]
    public void A_client_uses_its_own_hosts_copy_or_else_the_oldest(uint client, string name, string hosts)
    {
        NetworkView proxy = Proxy([Copy(1), Copy(2)], (1, s_db with { Since = 2 }), (2, s_db with { Since = 1 }));

        Assert.Equal(hosts, Ask(Table(proxy, self: client), name));
    }

    [Theory]
    [InlineData(1, false, "NoSuchName")]
    [InlineData(3, false, "NoSuchName")]
    [InlineData(1, true, "2")]
    public void No_other_copy_stands_in_for_a_stopped_one_without_the_label(uint client, bool isMeant, string answer)
    {
        ListedService stopped = s_db with { Since = 1, HasSeparateData = isMeant };
        NetworkView proxy = Proxy([Copy(2)], (1, stopped), (2, s_db with { Since = 2 }));

        Assert.Equal(answer, Ask(Table(proxy, self: client)));
    }

    [Theory]
    [InlineData("primary", "2")]
    [InlineData("c2", "NoSuchName")]
    public void A_name_that_only_another_copy_has_leads_there_unless_Compose_made_it(string name, string answer)
    {
        EndpointView other = Copy(2);
        other = other with { Record = other.Record with { Aliases = ["db", "primary"] } };
        NetworkView proxy = Proxy([other], (1, s_db), (2, s_db with { Aliases = ["primary"] }));

        Assert.Equal(answer, Ask(Table(proxy), name));
    }

    [Fact]
    public void A_virtual_ip_leads_to_one_copy()
    {
        NetworkView proxy = Proxy([Copy(1), Copy(2)]);
        proxy = proxy with { Record = proxy.Record with { Auxiliary = proxy.Record.Auxiliary.Add("db", "10.0.0.9") } };

        Assert.Equal([Unit("10.0.0.2")], Assert.Single(Table(proxy, self: 2).VirtualIps).Containers.ToArray());
    }

    private static EndpointView Db(uint host, string? project, string? data = null)
    {
        ContainerLabels labels = default;
        labels = project is null ? labels : labels.With(ComposeNames.ProjectLabel, project);
        labels = project is null ? labels : labels.With(ContainerLabels.ProjectOnly, "db");
        labels = data is null ? labels : labels.With(ContainerLabels.LocalData, data);
        EndpointView endpoint = Endpoint(host, $"c{host}", $"10.0.0.{host}", aliases: ["db"]);
        return endpoint with { Owner = new(host), Record = endpoint.Record with { Labels = labels } };
    }

    private static EndpointView Copy(uint host) => Db(host, "shop", "shop/db");

    private static NetworkView Proxy(EndpointView[] endpoints, params (uint Host, ListedService Service)[] services) =>
        Network(1, "proxy", "10.0.0.0/24", endpoints) with
        {
            Uses = services.ToImmutableSortedDictionary(
                one => new NodeId(one.Host), one => NetworkUse.Of(["app"]).WithServices([one.Service])),
        };

    private static NameTable Table(
        NetworkView network,
        ContainerDns? container = null,
        LocalNames? local = null,
        uint self = 1,
        string? project = "shop")
    {
        IEnumerable<KeyValuePair<NodeId, NodeRecord>> hosts =
            from number in new uint[] { 1, 2, 3 }
            select KeyValuePair.Create(new NodeId(number), new NodeRecord($"host{number}", IPAddress.Any, 0, ""));
        NetworkNames names = new(network, hosts: new(new(self), hosts));
        return new([names], container: container, localNames: local) { Project = project };
    }

    private static string Ask(NameTable table, string name = "db")
    {
        NameAnswer answer = table.Find(new DnsQuestion(name, DnsType.A, DnsClass.Internet));
        string hosts = string.Join(' ', answer.Addresses.Select(address => address % 256));
        return hosts.Length == 0 ? $"{answer.Kind}" : hosts;
    }
}
