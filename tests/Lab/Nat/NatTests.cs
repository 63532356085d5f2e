using System.Text.RegularExpressions;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>One public host, two that share a cone NAT, one behind another, and one behind a symmetric NAT. Three of them have the same address.</summary>
public sealed class NatTests(NatTests.Sites sites) : NatTest(sites), IClassFixture<NatTests.Sites>
{
    private const int Public = 1;
    private const int Home = 2;
    private const int Neighbour = 3;
    private const int Office = 4;
    private const int Mobile = 5;

    public sealed class Sites() : SharedNatLab(5, "--site", "home=2,3", "--site", "office=4", "--site", "mobile:symmetric=5");

    [Fact]
    public async Task Containers_of_all_sites_reach_each_other_by_name()
    {
        await Nat.AllTalk();
        await ClusterOracle.Agrees(Nat.Lab.Hosts);
    }

    [Theory]
    [InlineData(Home, Neighbour, "lan", true, "")]
    [InlineData(Home, Public, "direct", true, "")]
    [InlineData(Mobile, Public, "direct", true, "")]
    [InlineData(Home, Office, "punched", true, "")]
    [InlineData(Neighbour, Office, "punched", true, "")]
    [InlineData(Home, Mobile, "relayed", true, "docker-node1")]
    public async Task Each_pair_gets_the_best_path_that_works(int one, int other, string path, bool isTunnelled, string relay)
    {
        PeerPath row = await Nat.HasPath(one, other, path);
        Assert.Equal((isTunnelled, relay), (row.Tunnelled, row.Relay));
        await Nat.Sees(one, other, "with a round trip", seen => seen.RoundTripMs is not null);
    }

    [Theory]
    [InlineData(Neighbour, "a cone NAT")]
    [InlineData(Mobile, "probably a symmetric one")]
    public async Task Doctor_names_the_kind_of_nat_and_the_port_to_forward(int host, string kind)
    {
        await Nat.HasPath(Neighbour, Mobile, "relayed");

        string said = (await Nat[host].MeshNet("doctor")).Stdout;

        Assert.Contains(kind, said, StringComparison.Ordinal);
        Assert.Contains("forward UDP port 7949", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hosts_that_found_each_other_on_a_lan_use_plain_vxlan_only_if_it_is_trusted()
    {
        await Nat.HasPath(Home, Neighbour, "lan");
        await Nat.Talk(Home, Neighbour);
        Assert.Equal(["replies"], await Observe("home", Home, Neighbour));
        Afterwards(async () =>
        {
            await Nat.Set(Home, "overlay.trusted-subnets = []");
            await Nat.Sees(Neighbour, Home, "in the tunnel", row => row is { Path: "lan", Tunnelled: true });
        });

        await Nat.Set(Home, "overlay.trusted-subnets = [192.168.1.0/24]");

        await Nat.Sees(Neighbour, Home, "in clear", row => row is { Path: "lan", Tunnelled: false });
        await Nat.Talk(Home, Neighbour);
        Assert.Equal(["replies", "clear", "vxlan"], await Observe("home", Home, Neighbour));
        Assert.Equal(["replies"], await Observe("switch", Home, Neighbour));
    }

    [Fact]
    public async Task Nothing_crosses_a_nat_in_clear_even_without_wireguard()
    {
        int[] peers = [Public, Office, Mobile];
        await Task.WhenAll(peers.Select(peer => Nat.Talk(Home, peer)));
        Assert.All(await Task.WhenAll(peers.Select(peer => Observe("switch", Home, peer))), seen => Assert.Equal(["replies"], seen));

        // Nobody mends the tunnel now. The host has a PID namespace of its own, and no such process if it uses the kernel's WireGuard.
        await KillDaemon(Home);
        _ = (await Nat[Home].Exec("sh", "-ec", """
            if process=$(pidof wireguard-go); then kill -KILL $process; else nsenter --net=/run/meshnet/netns/mnwg0 ip link delete mnwg0; fi
            """)).Output;
        Assert.All(await Task.WhenAll(peers.SelectMany(peer => new[] { Observe("home", Home, peer), Observe("switch", peer, Home) })), Assert.Empty);

        await Nat.Run("start", Home, LabHost.MeshNetDaemon);
        await Task.WhenAll(peers.Select(peer => Nat.Talk(Home, peer)));
    }

    [Fact]
    public async Task A_relay_cannot_read_what_it_forwards_even_when_the_inner_tunnel_is_gone()
    {
        await Nat.HasPath(Home, Mobile, "relayed");
        await Task.WhenAll(Nat.Talk(Home, Mobile), Nat.Talk(Home, Public));
        Assert.Equal(["replies", "clear"], await OnRelay(Public));
        Assert.Equal(["replies"], await OnRelay(Mobile));

        await KillDaemon(Home);
        _ = (await Nat[Home].Exec("nsenter", "--net=/run/meshnet/netns/mnwg0", "ip", "link", "delete", "mnwg0i")).Output;
        Assert.Empty(await OnRelay(Mobile));

        await Nat.Run("start", Home, LabHost.MeshNetDaemon);
        await Nat.Talk(Home, Mobile);

        async Task<string[]> OnRelay(int to) => await Wiretap.ObserveOnRelay(Nat, Public, Home, $"c{Home}", await Nat.AddressOf(to));
    }

    [Theory]
    [InlineData(Public)]
    [InlineData(Office)]
    [InlineData(Mobile)]
    public async Task Large_packets_and_transfers_pass_the_tunnel(int peer)
    {
        await Nat.Talk(Home, peer);
        await Nat.CarriesLargePackets(Home, peer);
    }

    [Fact]
    public async Task A_pair_moves_to_the_relay_and_back_without_losing_a_packet()
    {
        await Nat.HasPath(Home, Office, "punched");
        await using PingStream ping = await Nat.Ping(Home, Office);
        Afterwards(() => Nat.Set(Home, "nat.hole-punching = on"));

        await Nat.Set(Home, "nat.hole-punching = off");
        await Nat.HasPath(Home, Office, "relayed");
        await Nat.Talk(Home, Office);
        await Nat.Set(Home, "nat.hole-punching = on");
        await Nat.HasPath(Home, Office, "punched");
        await Nat.Talk(Home, Office);

        await ping.LostNothing("a move to the relay and back");
    }

    [Fact]
    public async Task A_pair_keeps_its_punched_path_until_the_inner_tunnel_answers()
    {
        await Nat.HasPath(Home, Office, "punched");
        await using PingStream ping = await Nat.Ping(Home, Office);
        Afterwards(() => Nat.Set(Home, "nat.hole-punching = on"));
        Afterwards(() => Nat.NftInTunnel(Office, "table ip broken; delete table ip broken"));
        string home = (await Nat[Home].Exec("nsenter", "--net=/run/meshnet/netns/mnwg0", "ip", "-4", "-brief", "address", "show", "mnwg0", "to", "240.0.0.0/4")).Output;
        string addresses = string.Join(", ", Regex.Matches(home, @"[\d.]+/32"));
        await Nat.NftInTunnel(Office, $"table ip broken {{ chain in {{ type filter hook input priority 0; iifname mnwg0i ip saddr {{ {addresses} }} counter drop; }}; }}");

        await Nat.Set(Home, "nat.hole-punching = off");
        await Eventually.Becomes(
            "the inner tunnel has lost ten packets", () => Nat.NftInTunnel(Office, "list table ip broken"),
            table => Regex.IsMatch(table, @"packets \d\d"), NatLab.Timeout);
        await Nat.NftInTunnel(Office, "delete table ip broken");

        await Nat.HasPath(Home, Office, "relayed");
        await ping.LostNothing("a move to the relay whose inner tunnel answers late");
    }

    [Fact]
    public async Task An_encrypted_network_spans_sites_and_is_encrypted_inside_one()
    {
        await Nat.CreateNetwork(Mobile, "secret", "-o", "encrypted=true");
        int[] peers = [Neighbour, Office, Mobile];
        await Task.WhenAll(peers.Append(Home).Select(host => Nat.Serve(host, $"secret{host}", "--network", "secret")));
        await Task.WhenAll(peers.Select(async peer =>
        {
            await Nat.Fetches(Home, $"secret{Home}", $"secret{peer}");
            Assert.Equal(["replies"], await Wiretap.Observe(Nat, "home", Home, $"secret{Home}", await Nat[peer].AddressOf($"secret{peer}", "secret")));
        }));
    }

    [Fact]
    public async Task Policy_tells_apart_containers_whose_hosts_have_one_address()
    {
        await Nat.Serve(Mobile, "db", "--network", NatLab.Network, "--label", $"meshnet.allow=from:c{Home}");
        await Nat.Fetches(Home, $"c{Home}", "db");
        await Nat.Talk(Office, Mobile);
        (await Nat[Office].In($"c{Office}", "curl", "-sS", "-m", "1", $"http://{await Nat[Mobile].AddressOf("db", NatLab.Network)}")).Complains("curl: (");
    }

    [LongFact]
    public async Task Nearest_and_ingress_use_a_replica_in_another_site_only_when_the_own_site_has_none()
    {
        string[] options =
            ["--network", NatLab.Network, "-l", "meshnet.service=cache", "-l", Nat.IngressOnAllHosts("8077:80")];
        await Nat.Serve(Mobile, "far", options);
        await AllReach("far");
        await Nat.Serve(Neighbour, "near", options);
        await AllReach("near");
        _ = (await Nat[Neighbour].Docker("rm", "-f", "near")).Output;
        await AllReach("far");
        _ = (await Nat[Mobile].Docker("rm", "-f", "far")).Output;

        Task<string> AllReach(string replica) => Eventually.Prints(
            $"all requests reach {replica}",
            () => Nat[Home].Exec("sh", "-ec", $"""
                docker exec c{Home} sh -ec 'for i in $(seq 15); do curl -sS -m 2 nearest.cache; done'
                for i in $(seq 15); do curl -sS -m 2 127.0.0.1:8077; done
                """),
            pages => pages.Split('\n').All(page => page == replica),
            NatLab.Timeout);
    }

    [Fact]
    public async Task A_virtual_address_leads_to_containers_in_other_sites()
    {
        await Nat.CreateNetwork(Office, "market", "--subnet", "10.68.0.0/24", "--aux-address", "shop=10.68.0.200");
        await Task.WhenAll(
            Nat.Serve(Office, "shop1", "--network", "market", "--network-alias", "shop"),
            Nat.Serve(Mobile, "shop2", "--network", "market", "--network-alias", "shop"),
            Nat[Home].RunIdle("buyer", "--network", "market"));
        await Eventually.Prints(
            "both answer, and no request fails",
            () => Nat[Home].In("buyer", "sh", "-ec", "for request in $(seq 20); do curl -sS -m 2 http://10.68.0.200; done"),
            pages => pages.Split('\n').Distinct().Order(StringComparer.Ordinal).SequenceEqual(["shop1", "shop2"]),
            NatLab.Timeout);
    }

    [Theory]
    [InlineData(Public)]
    [InlineData(Mobile)]
    public Task All_hosts_answer_a_question_to_all(int asking) => Eventually.Prints(
        "all are ready", () => Nat[asking].MeshNet("status", "--all"),
        status => Nat.Lab.Hosts.All(host => status.Contains($"{host.Name}: ready", StringComparison.Ordinal)), NatLab.Timeout);

    [Fact]
    public async Task A_new_key_reaches_all_sites_and_loses_no_packet()
    {
        await using PingStream ping = await Nat.Ping(Office, Mobile);
        string before = (await Nat[Mobile].MeshNet("token")).Output;

        await Nat[Home].RotateKey();
        await Eventually.Prints("the token changes", () => Nat[Mobile].MeshNet("token"), token => token != before, NatLab.Timeout);
        await Eventually.Prints(
            "all use the new key", () => Nat[Mobile].MeshNet("key", "status"),
            text => Nat.Lab.Hosts.All(host => Regex.IsMatch(text, $" {host.Name} .*uses it *$", RegexOptions.Multiline)), NatLab.Timeout);

        await Nat.Talk(Office, Mobile);
        await ping.LostNothing("a change of the mesh's key behind NAT");
    }

    private async Task<string[]> Observe(string router, int from, int to) => await Wiretap.Observe(Nat, router, from, $"c{from}", await Nat.AddressOf(to));
}
