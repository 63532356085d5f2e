using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Node.Tests.Trace;

/// <summary>Which containers a user means, and what he is told where that is not clear.</summary>
public sealed class TraceSearchTests
{
    private static readonly NodeId Node1 = new(1);
    private static readonly NodeId Node2 = new(2);

    internal static readonly MeshView View = new(
        1,
        Node1,
        ImmutableSortedDictionary.CreateRange([Node(Node1, "host1"), Node(Node2, "host2")]),
        ImmutableSortedDictionary.CreateRange(
        [
            Network(1, "demo", [Endpoint(0x11, Node1, "web", 11, "cache"), Endpoint(0x12, Node2, "redis", 12)], "idle"),
            Network(2, "other", [Endpoint(0x21, Node1, "web", 21), Endpoint(0x22, Node2, "redis", 22), Endpoint(0x23, Node2, "lonely", 23)]),
        ]),
        ImmutableSortedDictionary<string, NetworkId>.Empty,
        []);

    [Theory]
    [InlineData("web.demo", "redis")]
    [InlineData("WEB", "redis.demo")]
    [InlineData("cache", "redis")]
    [InlineData("10.0.0.11", "redis")]
    [InlineData("web", "10.0.0.12")]
    [InlineData("1111111111111111", "redis")]
    [InlineData("00000000000000000000000000000011", "00000000000000000000000000000012")]
    public void A_container_is_found_by_whatever_it_is_called(string from, string to)
    {
        TracePair pair = TraceSearch.Find(View, from, to);
        Assert.Equal("demo", pair.Network.Record.Name);
        Assert.Equal((0x11, 0x12), ((int)pair.From.Id.Value, (int)pair.To.Id.Value));
    }

    [Theory]
    [InlineData("web", "redis", 409, "web.demo (10.0.0.11), redis.demo (10.0.0.12), web.other (10.0.0.21), redis.other (10.0.0.22)")]
    [InlineData("web", "nobody", 404, "no running container on the mesh's networks is 'nobody'; there are lonely.other (10.0.0.23)")]
    [InlineData("red", "web", 404, "is 'red'; there are redis.demo (10.0.0.12), redis.other (10.0.0.22)")]
    [InlineData("web.demo", "idle", 409, "idle on host2 belongs to network demo, but is not running. If Docker is down there, start that first. To fix it, on host2: docker start idle")]
    [InlineData("web.demo", "lonely", 409, "docker network connect other web")]
    [InlineData("web.demo", "cache", 400, "are the same container")]
    [InlineData("11111", "redis", 404, "is '11111'")]
    public void What_is_not_clear_is_told_with_the_candidates(string from, string to, int status, string expected)
    {
        ControlException refusal = Assert.Throws<ControlException>(() => TraceSearch.Find(View, from, to));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(status, refusal.Status);
    }

    [Theory]
    [InlineData("shop")]
    [InlineData("SHOP.yard")]
    [InlineData("10.0.0.200")]
    public void A_virtual_ip_leads_to_its_backends(string to)
    {
        TraceEnds ends = TraceSearch.FindEnds(WithService(Endpoint(0x12, Node2, "one", 12, "shop"), Endpoint(0x13, Node1, "two", 13, "shop")), "web", to);
        Assert.Equal(("10.0.0.200", "one"), (ends.VirtualIp!.Address, ends.To.Name));
        Assert.Equal(["one", "two"], ends.VirtualIp.Backends.Select(backend => backend.Name));
    }

    [Fact]
    public void The_advice_to_connect_a_service_covers_every_replica()
    {
        MeshView view = View with
        {
            Networks = ImmutableSortedDictionary.CreateRange(
            [
                Network(1, "front",
                [
                    Endpoint(0x11, Node1, "w1", 11, "web"),
                    Endpoint(0x12, Node2, "w2", 12, "web"),
                    Endpoint(0x13, Node1, "w3", 13, "web"),
                ]),
                Network(2, "back", [Endpoint(0x21, Node1, "db", 21)]),
                Network(3, "unrelated", [Endpoint(0x31, Node1, "w4", 31, "web")]),
            ]),
        };
        Assert.EndsWith(
            "on host1: docker network connect back w1 && docker network connect back w3; "
            + "on host2: docker network connect back w2",
            Assert.Throws<ControlException>(() => TraceSearch.FindEnds(view, "web", "db:80")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_virtual_ip_without_backends_says_how_to_get_one() => Assert.Contains(
        "--network yard --network-alias shop", Assert.Throws<ControlException>(() => TraceSearch.FindEnds(WithService(), "web", "10.0.0.200")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("db", "db", "")]
    [InlineData("db:5432", "db", "5432/tcp")]
    [InlineData("dns.demo:53/UDP", "dns.demo", "53/udp")]
    [InlineData("fd00::53", "fd00::53", "")]
    [InlineData("[fd00::2]:80", "fd00::2", "80/tcp")]
    [InlineData(":8000", "", "8000/tcp")]
    public void A_destination_may_have_a_port(string text, string name, string port) =>
        Assert.Equal((name, port), (TraceTarget.Parse(text).Name, $"{TraceTarget.Parse(text).Port}"));

    [Fact]
    public void Any_destination_is_resolved_or_refused_with_a_reason()
    {
        string[] parts = ["redis", "host2", ":", "[", "]", "/", "%2F", "udp", "0", "80", "65536", "-", "é", "\0", ""];
        Random random = new(1);
        for (int round = 0; round < 2000; round++)
        {
            string text = string.Concat(random.GetItems(parts, 1 + (round % 5)));
            Exception? thrown = Record.Exception(() => TraceSearch.FindEnds(View, "cache", text));
            Assert.True(thrown is null or ControlException, $"{text}: {thrown}");
        }
    }

    [Fact]
    public void A_service_is_all_its_containers_as_a_destination_and_a_local_one_as_a_source()
    {
        MeshView view = WithService(Endpoint(0x12, Node2, "one", 12, "api"), Endpoint(0x13, Node1, "two", 13, "api"));

        Assert.Equal(["one", "two"], TraceSearch.FindEnds(view, "web", "api:80").Replicas!.Select(end => end.Name));
        Assert.Equal("two", TraceSearch.FindEnds(view, "api", "web").From.Name);
    }

    [Theory]
    [InlineData("torrent")]
    [InlineData("torrent.yard")]
    [InlineData("abababab")]
    public void A_container_that_shares_a_network_stack_is_traced_at_its_owner(string name)
    {
        EndpointView vpn = Endpoint(0x12, Node2, "vpn", 12);
        StackSharer sharer = new("abababababab", "torrent", EndpointHealth.None, [], default);
        MeshView view = WithService(vpn with { Record = vpn.Record with { Sharers = [sharer] } });

        Assert.Equal("vpn", TraceSearch.FindEnds(view, "web", $"{name}:80").To.Name);
        Assert.Equal("vpn", TraceSearch.FindEnds(view, name, "web").From.Name);
    }

    [Fact]
    public void An_internal_network_is_not_advised_where_another_would_do()
    {
        (NetworkId id, NetworkView back) = Network(3, "back", [Endpoint(0x31, Node2, "app", 31)]);
        MeshView view = View with
        {
            Networks = View.Networks
                .Add(id, back with { Record = back.Record with { Internal = true } })
                .AddRange([Network(4, "front", [Endpoint(0x41, Node2, "app", 41)])]),
        };

        ControlException refusal = Assert.Throws<ControlException>(() => TraceSearch.Find(view, "lonely", "app"));

        Assert.EndsWith("docker network connect front lonely", refusal.Message, StringComparison.Ordinal);
    }

    private static MeshView WithService(params EndpointView[] backends)
    {
        (NetworkId id, NetworkView network) = Network(1, "yard", [Endpoint(0x11, Node1, "web", 11), .. backends]);
        NetworkRecord record = network.Record with { Auxiliary = network.Record.Auxiliary.Add("shop", "10.0.0.200") };
        return View with { Networks = View.Networks.Clear().Add(id, network with { Record = record }) };
    }

    private static KeyValuePair<NodeId, NodeRecord> Node(NodeId id, string name) =>
        new(id, new(name, IPAddress.Parse($"192.0.2.{id.Value}"), 1500, "1.0")
        {
            JoinedOver = [IPNetwork.Parse("192.0.2.0/24"), IPNetwork.Parse("10.9.0.0/24")],
        });

    private static EndpointView Endpoint(int id, NodeId owner, string name, uint address, params string[] aliases) => new(
        new EndpointId((UInt128)id),
        owner,
        new EndpointRecord(name, 1, 0x0a000000 + address, MacAddress.LocallyAdministered(address), 1, 1, string.Concat(Enumerable.Repeat($"{id:x2}", 32)), [.. aliases], EndpointHealth.None));

    /// <param name="stopped">A container of the second host that refers to it.</param>
    private static KeyValuePair<NetworkId, NetworkView> Network(int id, string name, EndpointView[] endpoints, params string[] stopped)
    {
        ImmutableSortedDictionary<string, string> none = ImmutableSortedDictionary<string, string>.Empty;
        NetworkRecord record = new(name, 1, new Block(0x0a000000, 24), 0x0a000001, 4097, 0, false, false, none, none);
        return new(
            new NetworkId((UInt128)id),
            new(new NetworkId((UInt128)id), record, Node1, false, false, EndpointTable.Evaluate(endpoints))
            {
                Uses = ImmutableSortedDictionary<NodeId, NetworkUse>.Empty.Add(Node2, new([.. stopped], More: false)),
            });
    }
}
