using System.Text;
using MeshNet.Linux.Firewall;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Firewall;

public sealed class IngressCoverageFuzzTests
{
    private const string Covering = "! -s 240.0.0.0/4 -d 240.0.0.0/4";

    [Theory]
    [InlineData("-s 10.0.0.0/8 -j RETURN|-d 10.0.0.0/8 -j deny|-d 172.16.0.0/12 -j deny", $"2 {Covering} -j deny")]
    [InlineData("-i eth0 -o docker+ -j REJECT", $"1 {Covering} -i eth0 -j REJECT")]
    [InlineData("-s 192.0.2.7/32 -d 10.9.0.0/16 -j DROP", "1 -d 240.0.0.0/4 -s 192.0.2.7/32 -j DROP")]
    [InlineData("""-d 10.0.0.0/8 -m comment --comment "a \" -j b $(id)" -j DROP""", $"1 {Covering} -j DROP")]
    [InlineData("-d 172.16.0.0/12 -j DROP|-d 240.0.0.0/4 -j RETURN", null)]
    [InlineData("-d 240.0.0.0/4 -p tcp -j RETURN|-d 172.16.0.0/12 -j DROP", $"2 {Covering} -j DROP")]
    [InlineData($"{Covering} -p tcp -j deny|-d 10.0.0.0/8 -p tcp -j deny", null)]
    [InlineData($"{Covering} -p tcp -j deny|-d 10.0.0.0/8 -p udp -j deny", $"2 {Covering} -p udp -j deny")]
    [InlineData("-d 172.16.0.0/12 -i docker_gwbridge -j DROP", null)]
    [InlineData("-s 10.9.0.0/16 -d 172.16.0.0/12 -j DROP", null)]
    [InlineData("-d 192.168.0.0/16 -j DROP|! -d 10.0.0.0/8 -j DROP|-d 10.0.0.0/8 -j ACCEPT|-i eth0 -j DROP", null)]
    public void Only_a_rule_that_ingress_passes_gets_a_copy(string rules, string? copy) =>
        Assert.Equal(copy is null ? null : $"iptables -I DOCKER-USER {copy}", Remedy(rules));

    [Fact]
    public void Damaged_rules_throw_nothing()
    {
        byte[] sound = """-o docker+ -j deny|-d 10.0.0.0/8 -m comment --comment "a b" -j DROP"""u8.ToArray();
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(Fuzz.Damage(random, sound), bytes => Remedy(Encoding.ASCII.GetString(bytes)));
        }
    }

    private static string? Remedy(string rules)
    {
        Dictionary<string, string[]> chains = new() { ["DOCKER-USER"] = rules.Split('|'), ["deny"] = ["-j DROP"] };
        return new IngressCoverage(chains.GetValueOrDefault, IPNetwork.Parse("10.9.0.0/20")).FindRemedy("iptables");
    }
}
