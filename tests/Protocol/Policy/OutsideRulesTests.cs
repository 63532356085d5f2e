using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Tests.Policy;

public sealed class OutsideRulesTests
{
    [Theory]
    [InlineData("from:198.51.100.0/24 tcp/443", "from:198.51.100.0/24 tcp/443")]
    [InlineData("from:198.51.100.7/24 80,443", "from:198.51.100.0/24 tcp/80, from:198.51.100.0/24 tcp/443")]
    [InlineData("from:2001:DB8:0::7/128, from:web", "from:2001:db8::7")]
    [InlineData("from:[2001:db8::]/32 53/udp", "from:2001:db8::/32 udp/53")]
    [InlineData("80, from:0.0.0.0/0 443", "from:* tcp/80, from:0.0.0.0/0 tcp/443")]
    [InlineData("from:web 80", null)]
    [InlineData("from:api-1.2.3, from:1.2.3.4.example.com", null)]
    [InlineData("from:*, from:192.0.2.7", null)]
    public void A_label_with_an_address_restricts_outsiders(string label, string? rules)
    {
        Assert.Null(AllowLabel.Read(label).Problem);
        Assert.Equal(rules, Read(label)?.ToString());
    }

    [Theory]
    [InlineData("from:198.51.100.0/33")]
    [InlineData("from:198.51.100.300 443")]
    [InlineData("from:198.51.100.010")]
    [InlineData("from:198.51.100.1O 443")]
    [InlineData("from:198.51.1OO.0/24 443")]
    [InlineData("from:l98.51.100.7 443")]
    [InlineData("from:198.51.100.7t 443")]
    [InlineData("from:198.51.100.* 443")]
    [InlineData("from:198.51.100/24")]
    [InlineData("from:198.51.100.1-198.51.100.9")]
    [InlineData("from:198.51.100.7:443")]
    [InlineData("from: 198.51.100.7 443")]
    [InlineData("form:198.51.100.7 443")]
    [InlineData("198.51.100.7 443")]
    [InlineData("from:198.51.100.7 tpc/443")]
    [InlineData("from:198.51.100.7, 443")]
    [InlineData("from:198.51.100.7,198.51.100.8 443")]
    [InlineData("from:2001:db8:::7")]
    [InlineData("from:fe80::1%eth0")]
    public void A_mistyped_rule_with_an_address_admits_nobody_and_is_reported(string label)
    {
        Assert.NotNull(AllowLabel.Read(label).Problem);
        Assert.Equal(OutsideRules.Closed, Read(label));
    }

    [Fact]
    public void An_address_beyond_the_limit_of_rules_still_closes_the_container()
    {
        string names = string.Join(',', Enumerable.Range(0, AllowLabel.RulesMax).Select(index => $"from:web{index}"));

        Assert.Equal(OutsideRules.Closed, Read($"{names}, from:192.0.2.7"));
    }

    [Theory]
    [InlineData("198.51.100.7", "tcp", 443, true)]
    [InlineData("::ffff:198.51.100.7", "tcp", 443, true)]
    [InlineData("198.51.100.7", "udp", 443, false)]
    [InlineData("198.51.101.7", "tcp", 443, false)]
    [InlineData("198.51.101.7", "tcp", 80, true)]
    [InlineData("2001:db8::7", "udp", 9, true)]
    [InlineData("2001:db9::7", "tcp", 443, false)]
    public void A_client_needs_a_rule_for_its_address_and_port(string client, string protocol, ushort port, bool passes)
    {
        OutsideRules rules = Read("80, from:198.51.100.0/24 443, from:2001:db8::/32, from:web")!;

        Assert.Equal(passes, rules.Find(IPAddress.Parse(client), protocol, port) is not null);
    }

    private static OutsideRules? Read(string label) => OutsideRules.Of(AllowLabel.Read(label).Rules);
}
