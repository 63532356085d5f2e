using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Tests.Egress;

/// <summary>Two containers on a gateway bridge ping their host, which has one listed address and one other.</summary>
public sealed class EgressHostTests : IDisposable
{
    private const string Listed = "172.18.0.1";
    private const string Unlisted = "172.18.0.2";

    private static readonly string[] s_servers = ["203.0.113.1", "203.0.113.2", "192.168.7.1"];

    private static readonly EgressPlan s_holding =
        new([], [], HoldsNewLinks: true, new(EgressList.None, IsDryRun: false), EgressSite.Empty, Transit: null);

    private readonly TestNamespace _host = new("host");
    private readonly TestNamespace _running = new("running");
    private readonly TestNamespace _starting = new("starting");
    private readonly Clock _clock = new();
    private readonly GatewayHost _gateway;
    private readonly EgressHost _rules;
    private readonly ContainerLink _link;

    public EgressHostTests()
    {
        _gateway = new(NetworkNamespace.Open(_host.Path), new(), TestNamespace.Directory);
        _rules = new(_gateway, _clock, NetworkNamespace.Open);
        _host.Execute("sh", "-ec", $"""
            ip link add docker_gwbridge address 02:00:00:00:00:01 up type bridge
            ip address add {Listed}/16 dev docker_gwbridge
            ip address add {Unlisted}/16 dev docker_gwbridge
            """);
        Connect(_running, 10);
        Assert.Empty(_rules.Ensure(s_holding).Faults);
        _link = Connect(_starting, 11);
    }

    public void Dispose()
    {
        _gateway.Dispose();
        _starting.Dispose();
        _running.Dispose();
        _host.Dispose();
    }

    [PrivilegedFact]
    public void A_new_link_stays_held_through_a_flush_and_its_repair()
    {
        Assert.True(Reaches(_running, Unlisted));
        Assert.False(Reaches(_starting, Unlisted));

        _host.Execute("nft", "flush ruleset");
        Assert.False(Reaches(_starting, Unlisted));

        Assert.Empty(_rules.Ensure(s_holding).Faults);
        Assert.True(Reaches(_running, Unlisted));
        Assert.False(Reaches(_starting, Unlisted));
    }

    [PrivilegedFact]
    public void The_next_daemon_takes_over_a_hold_that_was_flushed()
    {
        _host.Execute("nft", "flush ruleset");
        EgressHost next = new(_gateway, _clock, NetworkNamespace.Open);

        Assert.True(next.ReadState().HoldsNewLinks);
        Assert.Empty(next.Ensure(s_holding).Faults);
        Assert.False(Reaches(_starting, Unlisted));

        Assert.Empty(next.Remove().Faults);
        Assert.True(Reaches(_starting, Unlisted));
        Assert.Empty(_host.Execute("nft", "list tables"));
    }

    [PrivilegedFact]
    public void After_the_start_a_list_applies_and_a_flush_closes_only_its_link()
    {
        FilteredLink filtered = new(_link, [new(EgressList.Parse(Listed).Rules[0])]);
        Assert.Empty(_rules.Ensure(s_holding with { Filtered = [filtered], HoldsNewLinks = false }).Faults);

        Assert.True(Reaches(_starting, Listed));
        Assert.False(Reaches(_starting, Unlisted));
        Assert.Contains(Refusals(), one => $"{one.To} {one.What} {one.Packets}" == $"{Unlisted} ping 1");

        _host.Execute("nft", "flush ruleset");
        Assert.False(Reaches(_starting, Unlisted));
        Assert.True(Reaches(_running, Unlisted));
    }

    [PrivilegedTheory]
    [InlineData("delete table {0}", false)]
    [InlineData("flush chain {0} link", true)]
    [InlineData("add chain {0} empty {{ type filter hook ingress device veth11 priority 9; policy drop; }}", true)]
    public void A_missing_table_returns_at_any_pass_and_a_changed_one_at_a_comparison(string edit, bool comparesAll)
    {
        EgressPlan plan = PlanOf(Listed);
        Assert.Empty(_rules.Ensure(plan).Faults);
        Assert.True(_rules.Ensure(plan).IsUnchanged);
        string table = $"{LinkRules.TablePrefix}{_link.Index}";
        _host.Execute("nft", string.Format(CultureInfo.InvariantCulture, edit, table));
        Assert.False(Reaches(_starting, Listed));

        Assert.Equal([$"wrote table {table}"], _rules.Ensure(plan, comparesAll).Edits);

        _starting.Execute("ip", "neighbour", "flush", "all");
        Assert.True(Reaches(_starting, Listed));
        Assert.False(Reaches(_starting, Unlisted));
    }

    [PrivilegedFact]
    public void A_lost_interlock_returns_although_the_ruleset_is_unchanged()
    {
        EgressPlan plan = PlanOf(Listed);
        Assert.Empty(_rules.Ensure(plan).Faults);
        Assert.True(_rules.Ensure(plan).IsUnchanged);
        new Interlock(_gateway.Netlink).Detach(_link.Index);

        Assert.Empty(_rules.Ensure(plan).Faults);

        _host.Execute("nft", "flush ruleset");
        Assert.False(Reaches(_starting, Unlisted));
    }

    [PrivilegedFact]
    public void A_long_list_allows_its_subnets_up_to_their_edges()
    {
        string[] allowed = ["10.0.0.0", "11.255.255.255", "12.127.255.255", "13.128.0.0", "198.18.40.1"];
        string[] refused = ["9.255.255.255", "12.128.0.0", "13.127.255.255", "14.0.0.0", "198.18.41.1"];
        string many = string.Concat(Enumerable.Range(1, 20).Select(number => $", 198.18.{2 * number}.0/24"));
        EgressPlan plan = PlanOf($"10.0.0.0/7, 12.0.0.0/9, 13.128.0.0/9, 14.0.0.0/8 tcp/80{many}");
        _starting.Execute("ip", "route", "add", "default", "via", Listed);
        Array.ForEach([.. allowed, .. refused], one => _host.Execute("ip", "address", "add", one, "dev", "lo"));

        Assert.Empty(_rules.Ensure(plan).Faults);

        Assert.Equal(allowed, allowed.Concat(refused).Where(address => Reaches(_starting, address)));
    }

    [PrivilegedFact]
    public void An_allowed_destination_opens_no_other_port_is_no_drift_and_ends_with_its_list()
    {
        IPAddress server = IPAddress.Parse("203.0.113.1");
        _starting.Execute("ip", "route", "add", "default", "via", Listed);
        EgressPlan plan = PlanOf("internet tcp/80");
        Assert.Empty(_rules.Ensure(plan).Faults);

        Assert.Equal(["tcp/81"], RefusalsAfter(80, 80, 81));
        Assert.True(_rules.Ensure(plan).IsUnchanged);

        Assert.Empty(_rules.Ensure(PlanOf("internet tcp/443")).Faults);
        Assert.Equal(["tcp/80"], RefusalsAfter(80));

        string[] RefusalsAfter(params int[] ports)
        {
            foreach (int port in ports)
            {
                _starting.TryExecute("timeout", "2", "bash", "-c", $"</dev/tcp/{server}/{port}");
            }

            return [.. Refusals().Select(one => one.What).Order(StringComparer.Ordinal)];
        }
    }

    [PrivilegedFact]
    public void A_lookup_opens_its_public_addresses_through_a_restart_a_new_table_and_a_flush()
    {
        using TestNamespace outside = ConnectOutside();
        EgressPlan plan = PlanOf("*.example.org");
        Assert.Empty(_rules.Ensure(plan).Faults);
        Assert.Empty(Reached());

        _rules.Learn(_link.Index, Lookup("api.example.org", s_servers[0], s_servers[2]));
        _rules.Learn(_link.Index, Lookup("badexample.org", s_servers[1]));
        Assert.Equal([s_servers[0]], Reached());
        Assert.True(_rules.Ensure(plan).IsUnchanged);

        EgressHost next = new(_gateway, _clock, NetworkNamespace.Open);
        Assert.Empty(next.Ensure(PlanOf("example.com, *.example.org")).Faults);
        _host.Execute("nft", "flush ruleset");
        Assert.Empty(next.Ensure(plan).Faults);
        Assert.Equal([s_servers[0]], Reached());
    }

    [PrivilegedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replaced_address_closes_after_a_day_without_packets_or_connections(bool isConnected)
    {
        using TestNamespace outside = ConnectOutside();
        EgressPlan plan = PlanOf("example.org");
        Assert.Empty(_rules.Ensure(plan).Faults);
        _rules.Learn(_link.Index, Lookup("example.org", s_servers));
        _rules.Learn(_link.Index, Lookup("example.org", "203.0.113.3"));
        Assert.True(Reaches(_starting, s_servers[1]));
        _clock.Elapsed = TimeSpan.FromHours(isConnected ? 0 : 23);
        Assert.True(_rules.Ensure(plan).IsUnchanged);
        if (!isConnected)
        {
            _host.Execute("conntrack", "-F");
        }

        _clock.Elapsed = TimeSpan.FromHours(25);
        Assert.Empty(_rules.Ensure(plan).Faults);

        Assert.Equal([s_servers[1]], Reached());
    }

    [PrivilegedFact]
    public void An_alias_counts_as_listed_for_its_ttl_also_after_a_restart()
    {
        using TestNamespace outside = ConnectOutside();
        EgressPlan plan = PlanOf("example.org");
        Assert.Empty(_rules.Ensure(plan).Faults);
        _rules.Learn(_link.Index, Lookup("example.org") with { Aliases = [("cdn.example", TimeSpan.FromHours(1))] });
        EgressHost next = new(_gateway, _clock, NetworkNamespace.Open);
        Assert.Empty(next.Ensure(plan).Faults);

        next.Learn(_link.Index, Lookup("cdn.example", s_servers[0]));
        _clock.Elapsed = TimeSpan.FromMinutes(61);
        next.Learn(_link.Index, Lookup("cdn.example", s_servers[1]));

        Assert.True(next.Ensure(plan).IsUnchanged);
        Assert.Equal([s_servers[0]], Reached());
    }

    [PrivilegedFact]
    public void Watching_counts_what_the_list_allows_and_nothing_of_other_containers()
    {
        ImmutableArray<IPAddress> both = [IPAddress.Parse("172.18.0.10"), IPAddress.Parse("172.18.0.11")];
        Assert.Empty(_rules.Ensure(PlanOf(Listed) with { Watched = [both[1]] }).Faults);

        Assert.True(Reaches(_running, Listed));
        Assert.True(Reaches(_starting, Listed));
        Assert.False(Reaches(_starting, Unlisted));

        EgressCount seen = Assert.Single(_rules.TakeCounts([], both));
        Assert.Equal($"Allowed {both[1]} {Listed} 1", $"{seen.Outcome} {seen.Source} {seen.To} {seen.Packets}");
        Assert.Empty(_rules.TakeCounts([], both));
    }

    [PrivilegedFact]
    public void A_saved_ruleset_is_found_and_its_remedy_leaves_the_operators_tables()
    {
        string file = Path.Combine(Directory.CreateTempSubdirectory().FullName, "nftables.conf");
        SavedRulesets saved = new(file);
        Assert.Empty(_rules.Ensure(PlanOf("internet")).Faults);
        _host.Execute("sh", "-ec", $"nft add table inet firewall; nft list ruleset >{file}");
        Assert.Equal(file, Assert.Single(saved.FindWithLinks()));

        _host.Execute("sh", "-ec", EgressProblems.SavedRuleset.Raise(file, file).Remedy);

        Assert.Empty(saved.FindWithLinks());
        Assert.Equal("table inet firewall {\n}\n", File.ReadAllText(file));
        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
    }

    private static DnsLookup Lookup(string name, params string[] addresses) =>
        new(name, [.. addresses.Select(IPAddress.Parse)]);

    private string[] Reached() => [.. s_servers.Where(server => Reaches(_starting, server))];

    private ImmutableArray<EgressCount> Refusals() => _rules.TakeCounts([_link.Index], []);

    private TestNamespace ConnectOutside()
    {
        TestNamespace outside = new("outside");
        outside.Execute("sh", "-ec", $"""
            ip link add eth0 up type veth peer name uplink netns {_host.Path}
            for server in {string.Join(' ', s_servers)}; do ip address add $server dev eth0; done
            ip route add default via {Listed} dev eth0 onlink
            """);
        _host.Execute("sh", "-ec", "ip link set uplink up; ip route add default dev uplink");
        _host.Execute("sysctl", "net.ipv4.ip_forward=1");
        _starting.Execute("ip", "route", "add", "default", "via", Listed);
        return outside;
    }

    private EgressPlan PlanOf(string list)
    {
        IEnumerable<EgressRoute> routes = EgressList.Parse(list).Rules.Select(rule => new EgressRoute(rule));
        return s_holding with { Filtered = [new(_link, [.. routes])], HoldsNewLinks = false };
    }

    private static bool Reaches(TestNamespace container, string address) =>
        container.TryExecute("ping", "-c", "1", "-W", "2", address).IsSuccess;

    private ContainerLink Connect(TestNamespace container, int number)
    {
        string name = $"veth{number}";
        container.Execute("sh", "-ec", $"""
            ip link add eth1 up type veth peer name {name} netns {_host.Path}
            ip address add 172.18.0.{number}/16 dev eth1
            """);
        _host.Execute("ip", "link", "set", name, "master", "docker_gwbridge", "up");
        return new(_host.Netlink.Links.Get(name).Index, name, IsIngress: false);
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
