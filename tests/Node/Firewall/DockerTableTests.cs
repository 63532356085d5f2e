using MeshNet.Linux.Firewall;
using MeshNet.Node.Tests.Dns;

namespace MeshNet.Node.Tests.Firewall;

public sealed class DockerTableTests
{
    [PrivilegedTheory]
    [InlineData("counter drop", "ip daddr 172.17.0.2 iifname != docker0 counter drop", true, true)]
    [InlineData("meta mark & 0x4000000 == 0x4000000 counter accept; drop", "iifname != { docker0 } drop", false, true)]
    [InlineData("meta mark 0x4000000 accept; drop", "iifname != { docker0, eth0 } drop", false, false)]
    [InlineData("meta mark & 3 == 1 accept; drop", "iifname != docker1 drop", true, false)]
    [InlineData("ct mark 0x4000000 accept; drop", "iifname docker0 drop", true, false)]
    [InlineData("iifname docker0 drop; accept", "iifname != docker0 accept", false, false)]
    public void The_missing_settings_follow_from_the_rules(string forward, string raw, bool needsMark, bool needsRouting)
    {
        using TestSandbox host = new();
        string chains = $"chain filter-forward-in__docker0 {{ {forward}; }}; chain raw-PREROUTING {{ {raw}; }};";
        Assert.Equal("", host.Execute("nft", $"table {DockerTable.Name} {{ {chains} }}").Error);

        string message = DockerTable.Read(host.Namespace).FindDrop("", "it", "docker0")?.Message ?? "";

        Assert.Equal(needsMark, message.Contains("bridge-accept-fwmark", StringComparison.Ordinal));
        Assert.Equal(needsRouting, message.Contains("allow-direct-routing", StringComparison.Ordinal));
    }
}
