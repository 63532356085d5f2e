using System.Text;
using MeshNet.Linux.Firewall;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Firewall;

public sealed class BridgeRuleCopiesFuzzTests
{
    [Theory]
    [InlineData("-i eth0 -o docker+ -j REJECT|-j RETURN", "-i eth0 -j REJECT")]
    [InlineData("-s 10.0.0.0/8 -j RETURN|-o mn_gwbridge -j deny", "-s 10.0.0.0/8 -j RETURN|-j deny")]
    [InlineData("-o docker0 -j RETURN|! -s 192.0.2.7/32 -o docker_gwbridge -j DROP", "! -s 192.0.2.7/32 -j DROP")]
    [InlineData("-o docker0 -j DROP|! -o docker_gwbridge -j DROP|-d 10.0.0.0/8 -j DROP|-j RETURN", "")]
    [InlineData("""-m comment --comment "a -o docker_gwbridge b" -j DROP""", "")]
    public void Only_a_rule_for_a_gateway_bridge_gets_a_copy(string rules, string copies) =>
        Assert.Equal(copies, string.Join('|', BridgeRuleCopies.Of(rules.Split('|'))));

    [Fact]
    public void Damaged_rules_throw_nothing()
    {
        byte[] sound = """-o docker+ -j deny|-d 10.0.0.0/8 -m comment --comment "a b" -j RETURN"""u8.ToArray();
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(
                Fuzz.Damage(random, sound), bytes => BridgeRuleCopies.Of(Encoding.ASCII.GetString(bytes).Split('|')));
        }
    }
}
