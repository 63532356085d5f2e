using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Linux.Dns;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Node.Tests.Trace;

/// <summary>Each fault, set by hand on a real kernel, is the first thing that is named, on its host, and what is said to mend it does.</summary>
public sealed class TraceFaultTests
{
    private const int Here = 0;
    private const int There = 1;
    private const string Restart = "systemctl restart meshnet";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private static readonly Fault[] Faults =
    [
        new(world => world.InOverlay(Here, "bridge fdb del 02:42:0a:00:00:02 dev mnvx0 self"), Here, "no FDB entry for 02:42:0a:00:00:02"),
        new(
            world => world.InOverlay(There, "bridge fdb replace 02:42:0a:00:00:01 dev mnvx0 dst 192.0.2.99 self permanent"),
            There,
            "FDB entry for 02:42:0a:00:00:01 says 192.0.2.99, but web is at 192.0.2.1"),
        new(world => world.InOverlay(Here, "ip neigh del 10.0.0.2 dev mnvx0"), Here, "no neighbour entry for 10.0.0.2"),
        new(
            world => world.InOverlay(Here, "ip neigh replace 10.0.0.2 lladdr 02:42:0a:00:00:99 dev mnvx0 nud permanent"),
            Here,
            "neighbour entry for 10.0.0.2 says 02:42:0a:00:00:99"),
        new(world => world.InOverlay(There, "ip link set mnvx0 down"), There, "VXLAN device of network demo, mnvx0, is down"),
        new(world => world.InOverlay(There, "ip link set mn223456789 down"), There, "port of redis, mn223456789, is down"),
        new(world => world.InOverlay(Here, "ip link set mn123456789 nomaster"), Here, "mn123456789, is not on its bridge"),
        new(world => world.InOverlay(Here, "nft flush set bridge meshnet_stations stations"), Here, "the rules on the port of web drop what it sends"),
        new(world => world.Guard(There), There, "host2 refuses VXLAN packets from host1"),
        new(world => world.InContainer(There, "ip link set eth0 down"), There, "eth0 of redis is down"),
        new(world => world.InContainer(There, "ip address del 10.0.0.2/24 dev eth0"), There, "lost its address 10.0.0.2"),
        new(world => world.InContainer(Here, "ip route del 10.0.0.0/24"), Here, "web has no route to 10.0.0.2 over eth0: packets go nowhere"),
        new(world => world.InContainer(Here, "ip link set eth0 address 02:42:0a:00:00:99"), Here, "dropped as spoofed"),
        new(world => world.InContainer(Here, "ip route add blackhole 10.0.0.2"), Here, "web has no route to 10.0.0.2 over eth0: packets go nowhere"),
        new(world => world.InContainer(There, "ip route add prohibit 10.0.0.1"), There, "redis has no route to 10.0.0.1 over eth0: packets go nowhere"),
        new(world => world.InContainer(Here, "ip address add 10.0.0.2/32 dev eth0"), Here, "web has the address of redis itself"),
        new(
            world => world.InContainer(There, "ip neigh replace 10.0.0.1 lladdr 02:42:0a:00:00:99 dev eth0 nud permanent"),
            There,
            "maps 10.0.0.1 to 02:42:0a:00:00:99, but web has 02:42:0a:00:00:01"),
        new(world => world.InContainer(Here, "ip link set eth0 mtu 9000"), Here, "eth0 of web has an MTU of 9000 bytes"),
        new(world => world.InContainer(There, "ip link set eth0 mtu 600"), There, "eth0 of redis has an MTU of 600 bytes"),
        new(world => world.OnHost(Here, "ip route add blackhole 192.0.2.2"), Here, "host1 has a route that rejects packets for host2 (192.0.2.2)"),
        new(world => world.OnHost(There, "ip route add unreachable 192.0.2.1"), There, "host2 has a route that rejects packets for host1 (192.0.2.1)"),
        new(world => world.InContainer(There, "iptables -A INPUT -p icmp -j DROP"), There, "firewall rules in redis drop what it gets from web"),
        new(
            world => world.InContainer(There, "iptables -F; iptables -A INPUT -p icmp --icmp-type echo-request -j DROP"),
            There,
            "firewall rules in redis drop what it gets from web"),
        new(world => world.InContainer(There, "iptables -P OUTPUT DROP"), There, "firewall rules in redis drop what it sends to web"),
        new(world => world.InContainer(Here, "iptables -P INPUT DROP"), Here, "firewall rules in web drop what it gets from redis"),
        new(world => world.InContainer(Here, "iptables -A OUTPUT -d 10.0.0.2 -j DROP"), Here, "firewall rules in web drop what it sends to redis"),
        new(
            world => world.InContainer(There, "nft add table inet own; nft 'add chain inet own in { type filter hook input priority 0; policy drop; }'"),
            There,
            "firewall rules in redis drop what it gets from web"),
        new(world => world.InContainer(There, "echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all"), There, "redis ignores all pings"),
        new(
            world => world.InOverlay(There, "nft add table bridge evil; nft 'add chain bridge evil through { type filter hook forward priority 0; policy drop; }'"),
            There,
            "pings from web do not arrive at redis, and the network's namespace has foreign nftables rules: table bridge evil"),
        new(
            world => world.OnHost(There, "nft add table inet own; nft 'add chain inet own out { type filter hook output priority 0; policy drop; }'"),
            There,
            "firewall rules on host2 drop UDP 7948 to host1 (192.0.2.1)",
            world => world.OnHost(There, "nft delete table inet own")),
        new(
            world => world.OnHost(Here, "iptables -A OUTPUT -p udp --dport 7948 -j DROP"),
            Here,
            "firewall rules on host1 drop UDP 7948 to host2 (192.0.2.2), which carries the containers' packets"),
        new(world => world.OnHost(Here, "ip link set under down"), Here, "under of host1, which has its address 192.0.2.1, is down"),
        new(
            world => world.OnHost(Here, "ip route del 192.0.2.0/24"),
            Here,
            "host1 has no route to host2 (192.0.2.2)",
            world => world.OnHost(Here, "ip route add 192.0.2.0/24 dev under")),
    ];

    [PrivilegedFact]
    public async Task A_fault_is_named_and_mended()
    {
        using TraceWorld world = new();
        await WorksAsync(world, "nothing");
        foreach (Fault fault in Faults)
        {
            fault.Break(world);
            TraceStep found = await NamedAsync(world, fault.Side, fault.What);
            Repair(world, fault, found.Fault!.Repair);
            await WorksAsync(world, fault.What);
        }

        // These two stay.
        world.StopContainer(There);
        await NamedAsync(world, There, "redis is not running");
        world.OnHost(Here, "ip link set under mtu 1400");
        await NamedAsync(world, Here, "packets of 1500 bytes do not reach host2 (192.0.2.2), but packets of 1400 do");
    }

    private static async Task<TraceStep> NamedAsync(TraceWorld world, int side, string what)
    {
        TraceStep? step = await FirstAsync(world);
        Assert.True(step?.Node == $"host{side + 1}" && step.Fault!.What.Contains(what, StringComparison.Ordinal), $"wanted '{what}' on side {side}, got {step}");
        return step;
    }

    private static void Repair(TraceWorld world, Fault fault, string command)
    {
        if (fault.Undo is { } undo)
        {
            undo(world);
        }
        else if (command == Restart)
        {
            world.RestartDaemon(fault.Side);
        }
        else
        {
            world.OnHost(fault.Side, command);
        }
    }

    /// <summary>A port that comes up forwards when the kernel has looked after its carrier, which it does in its own time.</summary>
    private static async Task WorksAsync(TraceWorld world, string repaired)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (await FirstAsync(world) is { } step)
        {
            Assert.True(clock.Elapsed < Timeout, $"after '{repaired}' was mended: {step}");
        }
    }

    private static async Task<TraceStep?> FirstAsync(TraceWorld world) => (await world.TraceAsync()).FirstOrDefault(step => step.Fault is not null);

    /// <param name="Undo">Where no command can be told that mends it.</param>
    private sealed record Fault(Action<TraceWorld> Break, int Side, string What, Action<TraceWorld>? Undo = null);

    [PrivilegedFact]
    public async Task A_virtual_ip_works_only_with_its_rule_in_the_client()
    {
        using TraceWorld world = new();
        Assert.Equal("web has no NAT rule that leads from 10.0.0.200 to redis", (await world.TraceAsync("10.0.0.200")).Fault?.What);

        world.InContainer(0, $"echo '{VirtualIpRules.Rules([new(0x0A0000C8, [TwoHosts.Local(1).Address])])}' | nft -f -");

        Assert.Null((await world.TraceAsync("10.0.0.200")).Fault);
    }
}
