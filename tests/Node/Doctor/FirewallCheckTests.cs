using MeshNet.Node.Doctor;

namespace MeshNet.Node.Tests.Doctor;

public sealed class FirewallCheckTests
{
    private static readonly Ports Ports = new(7947, 7948, 7949);
    private static readonly FirewallFacts Good = new(
        ["-P FORWARD DROP", "-A FORWARD -j DOCKER-USER", "-A DOCKER-USER -j meshnet_gwbridge"], ["-P INPUT ACCEPT"], IsForwarding: true, HasOwnBridge: true, null)
    {
        OwnBridgeZone = "trusted",
    };

    [Fact]
    public void Rules_in_place_are_well() => Assert.Empty(Findings(Good));

    [Fact]
    public void A_host_that_does_not_forward_is_told() =>
        Assert.Contains("ip_forward=1", Assert.Single(Findings(Good with { IsForwarding = false })).Repair, StringComparison.Ordinal);

    [Fact]
    public void A_lost_jump_matters_where_our_bridge_is_and_forward_drops()
    {
        FirewallFacts lost = Good with { ForwardRules = ["-P FORWARD DROP", "-A FORWARD -j DOCKER-USER"] };
        Assert.Equal("iptables -I DOCKER-USER -j meshnet_gwbridge", Assert.Single(Findings(lost)).Repair);
        Assert.Empty(Findings(lost with { HasOwnBridge = false }));
        Assert.Empty(Findings(lost with { ForwardRules = ["-P FORWARD ACCEPT"] }));
    }

    [Fact]
    public void An_input_that_drops_needs_a_rule_for_each_port()
    {
        ImmutableArray<string> closed = ["-P INPUT DROP", "-A INPUT -i lo -j ACCEPT", "-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT"];
        Assert.Equal(3, Findings(Good with { InputRules = closed }).Length);
        Assert.Equal(
            ["iptables -I INPUT -p udp --dport 7948 -j ACCEPT"],
            Findings(Good with
            {
                InputRules = closed.AddRange(
                    "-A INPUT -p udp -m udp --dport 7947 -j ACCEPT", "-A INPUT -p tcp -m tcp --dport 7947 -j ACCEPT", "-A INPUT -p tcp -m tcp --dport 7948 -j ACCEPT"),
            }).Select(finding => finding.Repair));
        Assert.Empty(Findings(Good with { InputRules = closed.Add("-A INPUT -s 192.0.2.0/24 -j ACCEPT") }));
    }

    [Fact]
    public void What_chains_of_others_let_in_is_left_to_the_paths()
    {
        ImmutableArray<string> closed = ["-P INPUT DROP", "-A INPUT -j LOG --log-prefix dropped"];
        Assert.Equal(3, Findings(Good with { InputRules = closed }).Length);
        Assert.Empty(Findings(Good with { InputRules = closed.Add("-A INPUT -j ufw-before-input") }));
    }

    [Fact]
    public void A_firewalld_that_keeps_ports_closed_is_told_with_the_command()
    {
        Assert.Empty(Findings(Good with { FirewalldPorts = "22/tcp 7947/tcp 7947/udp 7948/udp" }));
        Assert.Equal(
            "firewall-cmd --permanent --add-port=7947/udp --add-port=7948/udp && firewall-cmd --reload",
            Assert.Single(Findings(Good with { FirewalldPorts = "7947/tcp" })).Repair);
        Assert.Empty(Findings(Good with { FirewalldPorts = "7000-7947/tcp 7947-7948/udp" }));
    }

    [Fact]
    public void A_firewalld_that_does_not_know_our_own_bridge_is_told_with_the_command()
    {
        FirewallFacts unknown = Good with { FirewalldPorts = "7947/tcp 7947-7948/udp", OwnBridgeZone = "" };
        Assert.Equal(
            "firewall-cmd --permanent --zone=trusted --add-interface=mn_gwbridge && firewall-cmd --reload", Assert.Single(Findings(unknown)).Repair);
        Assert.Empty(Findings(unknown with { HasOwnBridge = false }));
    }

    private static ImmutableArray<Finding> Findings(FirewallFacts facts) => FirewallCheck.Evaluate(facts, Ports).Findings;
}
