namespace MeshNet.Protocol.Tests.Egress;

public sealed class EgressListTests
{
    [Theory]
    [InlineData("none", "none", true)]
    [InlineData("a.example:443, 203.0.113.0/24", "internet", true)]
    [InlineData("internet, internet@edge tcp/25", "internet, internet@edge tcp/25", true)]
    [InlineData("internet", "internet, internet@edge tcp/25", false)]
    [InlineData("a.example", "internet@edge", false)]
    [InlineData("internet", "internet tcp/443", false)]
    [InlineData("0.0.0.0/0", "internet", false)]
    [InlineData("*.a.example", "b.a.example", false)]
    public void A_list_is_within_another_if_it_adds_nothing_and_keeps_the_exits(string one, string other, bool holds) =>
        Assert.Equal(holds, EgressList.Parse(one).IsWithin(EgressList.Parse(other)));

    [Theory]
    [InlineData("", "none")]
    [InlineData(" None ", "none")]
    [InlineData("'Internet'", "internet")]
    [InlineData("internet 443 53/udp,", "internet tcp/443, internet udp/53")]
    [InlineData("internet, 192.168.1.7/24@home", "192.168.1.0/24@home, internet")]
    [InlineData("internet, internet tcp/25 @ a + b", "internet@a+b tcp/25, internet")]
    [InlineData("0.0.0.0/0, internet@a, fd00::1 udp/1-9", "fd00::1 udp/1-9, internet@a, 0.0.0.0/0")]
    [InlineData("192.168.1.1:80, [fd00::1]:53/udp", "fd00::1 udp/53, 192.168.1.1 tcp/80")]
    [InlineData("internet udp/53,123, tcp/80", "internet udp/53, internet udp/123, internet tcp/80")]
    [InlineData("10.0.0.1:80,443@a", "10.0.0.1@a tcp/80, 10.0.0.1@a tcp/443")]
    [InlineData("*.example.org, API.example.com.:443", "api.example.com tcp/443, *.example.org")]
    public void A_list_is_read_with_its_narrowest_rule_first(string text, string expected)
    {
        EgressList list = EgressList.Parse(text);

        Assert.Null(list.Error);
        Assert.Equal(expected, $"{list}");
    }

    [Theory]
    [InlineData("example.com@edge")]
    [InlineData("intenet")]
    [InlineData("*.com")]
    [InlineData("a.*.com")]
    [InlineData("none")]
    [InlineData("443")]
    [InlineData("10.1")]
    [InlineData("10.0.0.1:")]
    [InlineData("10.0.0.0/33")]
    [InlineData("internet@")]
    [InlineData("internet@a+")]
    [InlineData("internet@a@b")]
    [InlineData("internet tcp/0")]
    [InlineData("fd00::/64@home")]
    public void One_invalid_entry_closes_the_whole_list(string entry)
    {
        EgressList list = EgressList.Parse($"internet, {entry}");

        Assert.Empty(list.Rules);
        Assert.Contains(entry, list.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_beyond_the_limit_is_invalid() =>
        Assert.NotNull(EgressList.Parse($"internet {string.Join(' ', Enumerable.Range(1, 257))}").Error);

    [Theory]
    [InlineData("internet", "none", "none")]
    [InlineData("internet", "10.0.0.0/8", "none")]
    [InlineData("internet 1-100", "internet@edge 80-443", "internet@edge tcp/80-100")]
    [InlineData("10.0.0.0/8 80", "10.1.0.0/16, 11.0.0.1", "10.1.0.0/16 tcp/80")]
    [InlineData("*.example.org", "a.example.org 443, example.org", "a.example.org tcp/443")]
    [InlineData("example.org", "internet 443", "example.org tcp/443")]
    [InlineData("example.org", "internet@edge, 203.0.113.0/24", "none")]
    public void Two_lists_allow_what_both_have(string one, string other, string both) =>
        Assert.Equal(both, $"{EgressList.Parse(one).Intersect(EgressList.Parse(other))}");

    [Theory]
    [InlineData("203.0.113.10", true)]
    [InlineData("2001:db8:2::1", true)]
    [InlineData("2001:db8:1::1", false)]
    [InlineData("192.168.1.1", false)]
    [InlineData("100.64.0.1", false)]
    [InlineData("169.254.7.1", false)]
    [InlineData("240.0.0.1", false)]
    [InlineData("fd00::1", false)]
    [InlineData("64:ff9b::a00:1", false)]
    public void The_internet_is_public_and_not_local(string address, bool isCovered)
    {
        EgressRule internet = EgressList.Parse("internet").Rules[0];

        Assert.Equal(isCovered, internet.Covers(IPAddress.Parse(address), [IPNetwork.Parse("2001:db8:1::/64")]));
    }

    [Fact]
    public void Any_text_gives_a_list_that_reads_back_the_same()
    {
        string[] parts = "*.|a.bc|.|internet|none|10.0.0.1|fd00::|/|8|0|@|+|a| | |,|tcp/|80|-|:|[|]|%|\"|\0|é".Split('|');
        SplitMix64 random = new(1);
        for (int round = 0; round < 50_000; round++)
        {
            IEnumerable<string> words = Enumerable.Range(0, round % 8)
                .Select(_ => parts[random.NextUInt64() % (ulong)parts.Length]);
            EgressList list = EgressList.Parse(string.Concat(words));

            Assert.Equal<EgressRule>(list.Rules, EgressList.Parse($"{list}").Rules);
        }
    }
}
