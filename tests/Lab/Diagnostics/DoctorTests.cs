namespace MeshNet.Lab.Tests;

/// <summary>The doctor on real hosts: nothing to say when all is well, and the thing by its name when it is broken.</summary>
public sealed class DoctorTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Doctor_finds_no_problem_on_a_healthy_host()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("first", "--network", "demo");
        string said = (await Node1.MeshNet("doctor")).Output;
        Assert.DoesNotContain("WRONG", said);
        Assert.Contains($"{Node2.Name} with packets up to 1500 bytes", said);
    }

    [Theory]
    [InlineData(
        "iptables -P INPUT DROP; iptables -A INPUT -p udp --dport 7947 -j ACCEPT; iptables -A INPUT -p tcp -j ACCEPT; iptables -A INPUT -p icmp -j ACCEPT",
        "iptables -P INPUT ACCEPT; iptables -F INPUT",
        "iptables -I INPUT -p udp --dport 7948 -j ACCEPT")]
    [InlineData("sysctl -qw net.ipv4.ip_forward=0", "sysctl -qw net.ipv4.ip_forward=1", "sysctl -w net.ipv4.ip_forward=1")]
    [InlineData("sysctl -qw net.ipv4.conf.eth0.forwarding=0", "sysctl -qw net.ipv4.conf.eth0.forwarding=1", "sysctl -w net.ipv4.conf.eth0.forwarding=1")]
    [InlineData("ip route add 10.77.3.0/24 dev lo", "ip route del 10.77.3.0/24 dev lo", "demo (10.77.0.0/16) overlaps a route of this host (10.77.3.0/24)")]
    [InlineData(
        "ip link add mn0123456ab group 1835365224 type bridge", "ip link del mn0123456ab 2>/dev/null || true", "left over, not part of any mesh: link mn0123456ab")]
    [InlineData(
        "nft add table inet narrow; nft add chain inet narrow in '{ type filter hook input priority -200; }'; "
            + "nft add rule inet narrow in icmp type echo-reply meta length gt 1400 drop",
        "nft delete table inet narrow",
        "underlay-mtu = 1400")]
    [InlineData(
        "nft add table inet shut; nft add chain inet shut in '{ type filter hook input priority 0; }'; nft add rule inet shut in udp dport 7948 drop",
        "nft delete table inet shut",
        "UDP 7948 from docker-node2, which carries the containers' packets, does not arrive here")]
    [InlineData(
        "nft add table inet shut; nft add chain inet shut out '{ type filter hook output priority 0; }'; nft add rule inet shut out udp dport 7948 drop",
        "nft delete table inet shut",
        "UDP 7948 from this host, which carries the containers' packets, does not arrive at docker-node2: a firewall rule on this host drops it")]
    public async Task Doctor_names_the_fix_for_a_broken_host(string broken, string repaired, string expected)
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.77.0.0/16");
        _ = (await Node1.Exec("sh", "-ec", broken)).Output;
        try
        {
            CommandResult said = await Node1.MeshNet("doctor");
            Assert.Equal(1, said.ExitCode);
            Assert.Contains("WRONG", said.Stdout);
            Assert.Contains(expected, said.Stdout);
        }
        finally
        {
            _ = (await Node1.Exec("sh", "-ec", repaired)).Output;
        }
    }

    [Fact]
    public async Task Without_a_daemon_doctor_gives_a_code_and_does_not_judge_encryption()
    {
        Assert.Contains(" encryption: ", (await Node1.MeshNet("doctor")).Stdout);
        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon])).Output;
        try
        {
            CommandResult said = await Node1.MeshNet("doctor");
            Assert.Equal(1, said.ExitCode);
            Assert.Matches(@"WRONG +daemon: the meshnet daemon is not running .*\[daemon-unavailable\]", said.Stdout);
            Assert.DoesNotContain(" encryption: ", said.Stdout);
        }
        finally
        {
            _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        }
    }

    [Fact]
    public async Task Two_doctors_at_once_both_pass()
    {
        CommandResult[] both = await Task.WhenAll(Node1.MeshNet("doctor"), Node1.MeshNet("doctor"));
        Assert.All(both, said => Assert.DoesNotContain("WRONG", said.Output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Ports_are_judged_by_packets_from_the_advertised_address()
    {
        // The routes choose a second address, and the first host accepts the advertised one alone, by rules that name no single port.
        string detour = $"{Node1.Address} dev eth0 src 192.168.205.50";
        _ = (await Node2.Exec("sh", "-ec", $"ip address add 192.168.205.50/32 dev eth0; ip route add {detour}")).Output;
        _ = (await Node1.Exec("sh", "-ec", """
            iptables -A INPUT -s 192.168.205.50 -p icmp --icmp-type echo-request -j DROP; iptables -A INPUT -p icmp -j ACCEPT
            iptables -A INPUT -p tcp -j ACCEPT; iptables -A INPUT -p udp --dport 7947:7949 -j ACCEPT; iptables -P INPUT DROP
            """)).Output;
        try
        {
            Assert.DoesNotContain("WRONG", (await Node1.MeshNet("doctor")).Stdout);
            Assert.Contains($"{Node1.Name} with packets up to 1500 bytes", (await Node2.MeshNet("doctor")).Output);
        }
        finally
        {
            _ = (await Node1.Exec("sh", "-ec", "iptables -P INPUT ACCEPT; iptables -F INPUT")).Output;
            _ = (await Node2.Exec("sh", "-ec", $"ip route del {detour}; ip address del 192.168.205.50/32 dev eth0")).Output;
        }
    }

    [Fact]
    public async Task A_host_that_does_not_answer_is_named()
    {
        _ = (await Lab.Script("cut", ["1", "2"])).Output;
        try
        {
            CommandResult said = await Node1.MeshNet("doctor");
            Assert.Equal(1, said.ExitCode);
            Assert.Matches($@"no TCP connection to {Node2.Name}|{Node2.Name} \(.*neither pings nor TCP", said.Stdout);
        }
        finally
        {
            _ = (await Lab.Script("heal", [])).Output;
        }
        await Eventually.Prints("all are alive", () => Node1.MeshNet("node", "ls"), rows => !rows.Contains("suspect") && !rows.Contains("dead"));
    }
}
