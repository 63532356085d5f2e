using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Tests.Egress;

/// <summary>Two containers on a gateway bridge ping their host, which has one listed address and one other.</summary>
public sealed class EgressHostTests : IDisposable
{
    private const string Listed = "172.18.0.1";
    private const string Unlisted = "172.18.0.2";

    private static readonly EgressPlan s_holding =
        new([], [], HoldsNewLinks: true, new(EgressList.None, IsDryRun: false), EgressSite.Empty, Transit: null);

    private readonly TestNamespace _host = new("host");
    private readonly TestNamespace _running = new("running");
    private readonly TestNamespace _starting = new("starting");
    private readonly GatewayHost _gateway;
    private readonly EgressHost _rules;
    private readonly ContainerLink _link;

    public EgressHostTests()
    {
        _gateway = new(NetworkNamespace.Open(_host.Path), new(), TestNamespace.Directory);
        _rules = new(_gateway);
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
        EgressHost next = new(_gateway);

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
        FilteredLink filtered = new(_link, [new(EgressList.Parse(Listed).Rules[0])], IsRouted: false);
        Assert.Empty(_rules.Ensure(s_holding with { Filtered = [filtered], HoldsNewLinks = false }).Faults);

        Assert.True(Reaches(_starting, Listed));
        Assert.False(Reaches(_starting, Unlisted));
        Assert.Contains(new(_link.Index, IPAddress.Parse(Unlisted), "ping", 1), _rules.ReadRefusals([_link]));

        _host.Execute("nft", "flush ruleset");
        Assert.False(Reaches(_starting, Unlisted));
        Assert.True(Reaches(_running, Unlisted));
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
        Assert.Equal(["tcp/80", "tcp/81"], RefusalsAfter(80));

        string[] RefusalsAfter(params int[] ports)
        {
            foreach (int port in ports)
            {
                _starting.TryExecute("timeout", "2", "bash", "-c", $"</dev/tcp/{server}/{port}");
            }

            return [.. _rules.ReadRefusals([_link]).Select(one => one.What).Order(StringComparer.Ordinal)];
        }
    }

    private EgressPlan PlanOf(string list)
    {
        IEnumerable<EgressRoute> routes = EgressList.Parse(list).Rules.Select(rule => new EgressRoute(rule));
        return s_holding with { Filtered = [new(_link, [.. routes], IsRouted: false)], HoldsNewLinks = false };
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
}
