using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Node.Tests.Trace;

/// <summary>What only daemons or an underlay between machines can show; the rest is set by hand on a kernel in <see cref="TraceFaultTests"/>.</summary>
public sealed class TraceCheckTests
{
    private static readonly PathRow Open = new("", true, true, true, true, true, 0, 0);
    private static readonly TraceProbe Silent = new(new(84, null), new(1450, null));
    private static readonly TraceHalf Web = Half("web", "redis", 1, 2);
    private static readonly TraceHalf Redis = Half("redis", "web", 2, 1);

    [Fact]
    public void Two_halves_without_a_fault_work() => Assert.Null(First(Web, Redis));

    [Fact]
    public void A_closed_VXLAN_port_is_told_on_the_host_that_does_not_hear()
    {
        TraceStep there = First(Tried(Web, Open with { VxlanOut = false }), Tried(Redis, Open with { VxlanIn = false }))!;
        Assert.Equal("host2", there.Node);
        Assert.Contains("UDP 7948 from host1, which carries the containers' packets, does not arrive at host2", there.Fault!.What, StringComparison.Ordinal);
        Assert.Equal("iptables -I INPUT -p udp -s 192.0.2.1 --dport 7948 -j ACCEPT", there.Fault.Repair);
        TraceHalf guarded = Tried(Redis, Open with { VxlanIn = false });
        guarded = guarded with { Underlay = guarded.Underlay! with { Rules = new("inet filter input, ip mine in", "") } };
        Assert.Equal(
            "iptables -I INPUT -p udp -s 192.0.2.1 --dport 7948 -j ACCEPT; nft insert rule inet filter input ip saddr 192.0.2.1 udp dport 7948 accept; "
            + "nft insert rule ip mine in ip saddr 192.0.2.1 udp dport 7948 accept",
            First(Tried(Web, Open with { VxlanOut = false }), guarded)!.Fault!.Repair);
        Assert.Equal("host1", First(Tried(Web, Open with { VxlanIn = false }), Tried(Redis, Open with { VxlanOut = false }))!.Node);
        Assert.Equal("host2", First(Tried(Web, Open with { VxlanOut = false }), null)!.Node);
    }

    [Fact]
    public void On_an_encrypted_network_hosts_that_never_agreed_on_keys_do_not_hear_each_other()
    {
        TraceStep path = TraceCheck.Evaluate(new("host1", Sealed(Web, DateTimeOffset.UnixEpoch)), new("host2", Sealed(Redis, DateTimeOffset.UnixEpoch), ""))
            .Single(step => step.Matter == "path from host1");
        Assert.Equal("WireGuard packets are accepted", path.Seen);
        Assert.Contains("UDP 7949 from host1", First(Sealed(Web, null) with { Probe = Silent }, Sealed(Redis, null))!.Fault!.What, StringComparison.Ordinal);

        static TraceHalf Sealed(TraceHalf half, DateTimeOffset? agreed) =>
            half with { Underlay = half.Underlay! with { VxlanPort = 7949, Tunnel = new(agreed, agreed is not null) } };
    }

    [Theory]
    [InlineData(false, "UDP 7949 from host1, by which WireGuard")]
    [InlineData(null, "host1 has no tunnel to host2")]
    public void A_tunnel_that_fell_silent_or_is_missing_is_told(bool? answers, string told)
    {
        TraceUnderlay underlay = Web.Underlay! with { VxlanPort = 7949, Tunnel = new(DateTimeOffset.UnixEpoch, answers) };
        Assert.StartsWith(told, First(Web with { Probe = Silent, Underlay = underlay }, null)!.Fault!.What, StringComparison.Ordinal);
    }

    [Fact]
    public void A_host_that_cannot_be_reached_is_told_as_that()
    {
        TraceHalf cut = Tried(Web, new("", false, false, null, false, null, null, null));
        cut = cut with { Underlay = cut.Underlay! with { PacketBytesMax = null } };
        Assert.Contains("host2 (192.0.2.2) cannot be reached from host1", First(cut, null)!.Fault!.What, StringComparison.Ordinal);
    }

    [Fact]
    public void What_somebody_set_by_hand_on_the_way_to_a_host_out_of_reach_is_taken_back()
    {
        TraceHalf cut = Tried(Web, new("", false, false, null, false, null, null, null));
        TraceUnderlay silent = cut.Underlay! with { PacketBytesMax = null };
        TraceHalf led = cut with { Underlay = silent with { Detour = "192.0.2.2/32 via 192.0.2.9 dev eth0" } };
        Assert.Equal("ip route del 192.0.2.2/32 via 192.0.2.9 dev eth0", First(led, null)!.Fault!.Repair);
        TraceHalf told = cut with { Underlay = silent with { FixedNeighbour = "192.0.2.2 dev eth0" } };
        Assert.Equal("ip neigh del 192.0.2.2 dev eth0", First(told, null)!.Fault!.Repair);
    }

    [Fact]
    public void A_host_that_drops_all_from_another_is_told_by_either_end()
    {
        TraceHalf web = Cut(Web, isAnswered: false);
        TraceHalf redis = Cut(Redis, isAnswered: true);
        Assert.Equal(("host2", "iptables -I INPUT -s 192.0.2.1 -j ACCEPT"), Told(web, redis));
        Assert.Equal(("host2", "iptables -I INPUT -s 192.0.2.1 -j ACCEPT"), Told(redis, web));
        Assert.Equal(("host2", "iptables -I INPUT -s 192.0.2.1 -j ACCEPT"), Told(redis, null));

        static TraceHalf Cut(TraceHalf half, bool isAnswered)
        {
            TraceHalf cut = Tried(half, new("", false, false, null, false, null, null, null));
            return cut with { Underlay = cut.Underlay! with { PacketBytesMax = null, Heard = new(true, isAnswered, true, false) } };
        }

        static (string Node, string Repair) Told(TraceHalf from, TraceHalf? to)
        {
            TraceStep step = TraceCheck.Evaluate(new(from.Node, from), new(to?.Node ?? from.Peer.Node, to, "no answer")).First(step => step.Fault is not null);
            return (step.Node, step.Fault!.Repair);
        }
    }

    [Fact]
    public void A_paused_container_is_told_although_the_kernel_answers_for_it()
    {
        TraceHalf paused = Redis with { Container = Redis.Container with { IsPaused = true } };
        Assert.Equal("docker unpause redis", First(Web, paused)!.Fault!.Repair);
    }

    [Fact]
    public void A_daemon_that_does_not_answer_is_told_after_all_that_is_wrong()
    {
        TraceStep silent = First(Web, null)!;
        Assert.Equal("host2", silent.Node);
        Assert.Contains("the containers reach each other, but host2 did not report its state: no answer", silent.Fault!.What, StringComparison.Ordinal);
        Assert.Contains("firewall", silent.Fault.Repair, StringComparison.Ordinal);
        Assert.StartsWith("host2 did not report", First(Tried(Web, Open with { Stream = false }), null)!.Fault!.What, StringComparison.Ordinal);
        TraceHalf ill = Web with { Container = Web.Container with { IsUp = false } };
        Assert.Contains("eth0 of web is down", First(ill, null)!.Fault!.What, StringComparison.Ordinal);
    }

    [Fact]
    public void What_keeps_a_host_from_sending_is_told_in_its_words()
    {
        TraceHalf clash = Web with { Peer = Web.Peer with { Error = "its address 10.0.0.2 belongs to endpoint other" } };
        Assert.Contains("its address 10.0.0.2 belongs to endpoint other", First(clash, Redis)!.Fault!.What, StringComparison.Ordinal);
    }

    [Fact]
    public void News_that_have_not_arrived_are_told_with_both_versions()
    {
        TraceHalf moved = Redis with { Own = Redis.Own with { Vtep = "192.0.2.3" } };
        Assert.Contains(
            "host1 knows redis as 10.0.0.2 (02:42:0a:00:00:02) behind 192.0.2.2, but host2 says 10.0.0.2 (02:42:0a:00:00:02) behind 192.0.2.3",
            First(Web, moved)!.Fault!.What,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_ping_that_nothing_explains_is_told_as_that()
    {
        Assert.Contains("do not arrive at redis, although no fault was found on the path", First(Tried(Web, Open), Tried(Redis, Open))!.Fault!.What, StringComparison.Ordinal);
        TraceHalf small = Web with { Probe = new(new(84, 0.3), new(1450, null)) };
        Assert.Contains("answers small pings from web, but none of 1450 bytes", First(small, Redis)!.Fault!.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.", "nsenter -t 4711 -n sysctl -w net.ipv4.icmp_echo_ignore_all=0")]
    [InlineData("fd00::", "nsenter -t 4711 -n sysctl -w net.ipv6.icmp.echo_ignore_all=0")]
    public void A_container_that_ignores_pings_is_mended_for_the_family_that_it_was_asked_in(string subnet, string repair)
    {
        TraceHalf redis = Half("redis", "web", 2, 1, subnet);
        redis = redis with { Container = redis.Container with { IgnoresPings = true } };
        Assert.Equal(repair, First(Tried(Half("web", "redis", 1, 2, subnet), Open), redis)!.Fault!.Repair);
    }

    [Fact]
    public void Only_a_host_that_holds_its_containers_to_the_rules_has_them_refuse_pings()
    {
        TraceHalf web = Tried(Web with { Peer = Web.Peer with { RefusesPings = true } }, Open);
        TraceHalf enforced = Redis with { Own = Redis.Own with { RefusesPings = true } };
        Assert.Equal("meshnet policy ls", First(web, enforced)!.Fault!.Repair);
        TraceHalf dry = Redis with { Container = Redis.Container with { IgnoresPings = true } };
        Assert.Contains("redis ignores all pings", First(web, dry)!.Fault!.What, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tunnelled_pair_shows_its_path_and_works_with_the_tunnels_fdb_entry()
    {
        ImmutableArray<TraceStep> steps = TraceCheck.Evaluate(new("host1", Tunnelled(Web)), new("host2", Tunnelled(Redis)));

        Assert.All(steps, step => Assert.Null(step.Fault));
        Assert.StartsWith("relayed by cloud, inside WireGuard, round trip 25.0 ms", steps.Single(step => step.Matter == "path to host2").Seen, StringComparison.Ordinal);
        Assert.EndsWith("redis is at 248.0.0.9", First(Tunnelled(Web) with { Overlay = Web.Overlay }, Tunnelled(Redis))!.Fault!.What, StringComparison.Ordinal);
    }

    [Fact]
    public void A_tunnel_address_and_a_ping_below_the_MTU_are_explained()
    {
        TraceHalf web = Tunnelled(Web) with { Probe = new(new(84, 0.3), new(1310, 0.4)) };
        string[] seen = [.. TraceCheck.Evaluate(new("host1", web), new("host2", Tunnelled(Redis))).Select(step => step.Seen)];

        Assert.Contains(seen, text => text.EndsWith("behind 248.0.0.9, the address of host2 inside the tunnel", StringComparison.Ordinal));
        Assert.Contains("84 bytes in 0.3 ms, 1310 bytes in 0.4 ms (the largest packet that fits this path)", seen);
        Assert.Contains("84 bytes in 0.3 ms, 1450 bytes in 0.4 ms", seen);
    }

    [Theory]
    [InlineData("none", "host1 has no path to host2")]
    [InlineData("relayed", "host2 does not answer host1 inside WireGuard")]
    public void A_silent_tunnel_is_not_blamed_on_the_other_hosts_own_address(string kind, string fault)
    {
        TraceHalf web = Tunnelled(Web);
        TraceUnderlay underlay = web.Underlay! with { Tunnel = new(null, Answers: false), Path = new(kind, Tunnelled: true, "", null, "") };

        Assert.Equal(fault, First(web with { Probe = Silent, Underlay = underlay }, Tunnelled(Redis))!.Fault!.What);
    }

    private static TraceHalf Tunnelled(TraceHalf half) => half with
    {
        Overlay = half.Overlay with { Vtep = "248.0.0.9" },
        Underlay = half.Underlay! with
        {
            IsTunnelled = true,
            PeerVtep = "248.0.0.9",
            PacketBytesMax = null,
            Tunnel = new(null, Answers: true),
            Path = new("relayed", Tunnelled: true, "cloud", 25, ""),
        },
    };

    private static TraceStep? First(TraceHalf from, TraceHalf? to) =>
        TraceCheck.Evaluate(new("host1", from), new("host2", to, "no answer")).FirstOrDefault(step => step.Fault is not null);

    /// <summary>The container heard nothing, so the ways between the hosts were tried.</summary>
    [Theory]
    [InlineData("none")]
    [InlineData("direct")]
    public void A_dead_host_is_named_instead_of_its_silent_tunnel(string kind)
    {
        TraceHalf web = Tunnelled(Web);
        TraceUnderlay underlay = web.Underlay! with
        {
            Tunnel = web.Underlay.Tunnel! with { Answers = false },
            Path = new(kind, Tunnelled: true, "", null, "open the port, or allow clear text"),
        };
        TraceAnswer from = new("host1", web with { Probe = Silent, Underlay = underlay });

        TraceStep[] faults =
            [.. TraceCheck.Evaluate(from, new("host2", null) { IsDead = true }).Where(step => step.Fault is not null)];

        Assert.StartsWith("host2 is unreachable", faults[0].Fault!.What, StringComparison.Ordinal);
        Assert.DoesNotContain("clear text", string.Join<TraceStep>(' ', faults), StringComparison.Ordinal);
    }

    private static TraceHalf Tried(TraceHalf half, PathRow paths) => half with { Probe = Silent, Underlay = half.Underlay! with { Paths = paths } };

    private static TraceHalf Half(string name, string peer, int own, int other, string subnet = "10.0.0.")
    {
        TraceStation there = Endpoint(peer, other, subnet);
        return new(
            $"host{own}",
            new("0d", "demo", "10.0.0.0/24", 4097, 1450, AllowsSpoofing: false),
            Endpoint(name, own, subnet),
            there,
            new(4711, "eth0", true, Endpoint(name, own, subnet).Mac, [$"{subnet}{own}/24"], 1450, "eth0"),
            new("/run/meshnet/netns/0d", Link("mnbr0"), Link("mn0"), Link("mnvx0"), LetsSpeak: true, there.Mac, there.Vtep),
            new($"192.0.2.{own}", 7948, "eth0", $"192.0.2.{own}", "", LetsPeerIn: true, 1500, 1500, Paths: null),
            new(new(84, 0.3), new(1450, 0.4)));
    }

    private static TraceLink Link(string name) => new(name, IsUp: true, IsOnBridge: true, 1450);

    private static TraceStation Endpoint(string name, int number, string subnet) =>
        new(name, $"host{number}", $"192.0.2.{number}", $"{subnet}{number}", $"02:42:0a:00:00:0{number}", [name], "");
}
