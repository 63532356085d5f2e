using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Protocol.Tests.Dns;

public sealed class LookupRulesTests
{
    [Theory]
    [InlineData("none", false)]
    [InlineData("api.example.com", false)]
    [InlineData("192.168.1.0/24, 203.0.113.10 tcp/1-1024", false)]
    [InlineData("internet, nonsense", false)]
    [InlineData("internet tcp/443", true)]
    [InlineData("0.0.0.0/0", true)]
    [InlineData("::/0", true)]
    [InlineData("192.168.1.1 udp/53", true)]
    [InlineData("192.168.1.1:53", true)]
    public void Any_name_needs_the_internet_or_a_dns_server(string list, bool isAllowed) =>
        Assert.Equal(isAllowed, LookupRules.AllowsAnyName(EgressList.Parse(list)));

    [Theory]
    [InlineData("a.example.org", true)]
    [InlineData("api.example.com", true)]
    [InlineData("secret.api.example.com", false)]
    [InlineData("example.org", false)]
    [InlineData(@"secret\.example.org", false)]
    public void A_name_is_listed_exactly_or_below_a_wildcard(string name, bool isListed) =>
        Assert.Equal(isListed, new LookupRules(EgressList.Parse("api.example.com, *.example.org")).Lists(name));

    [Theory]
    [InlineData("internet@cloud+spare", "cloud+spare")]
    [InlineData("internet@cloud tcp/443, 192.168.1.0/24", "cloud")]
    [InlineData("internet@cloud, api.example.com", "cloud")]
    [InlineData("internet@cloud tcp/25, api.example.com", null)]
    [InlineData("internet, internet@cloud tcp/25", null)]
    [InlineData("0.0.0.0/0@cloud, ::/0", null)]
    [InlineData("203.0.113.0/24@cloud", null)]
    public void Lookups_take_an_exit_only_if_all_internet_traffic_does(string list, string? exits) =>
        Assert.Equal(exits, LookupRules.FindExits(EgressList.Parse(list)));

    [Theory]
    [InlineData("internet tcp/25", "10.0.0.2 udp/53, 10.0.0.2 tcp/53, internet tcp/25")]
    [InlineData("192.168.1.0/24", "192.168.1.0/24")]
    public void Only_an_exit_host_for_the_internet_serves_its_dns_servers(string setting, string offer)
    {
        EgressSite site = new([], [IPAddress.Parse("fd00::2"), IPAddress.Parse("10.0.0.2")]);

        Assert.Equal(offer, $"{site.WithResolvers(EgressList.ParseOffer(setting))}");
    }

    [Fact]
    public void Refusals_are_bounded_and_suggest_only_names_that_a_list_can_have()
    {
        RefusedLookups refused = new();
        string[] names = ["a.example", "<b>.example", "1.0.0.10.in-addr.arpa"];
        Array.ForEach(names, name => refused.Add(name, DateTimeOffset.UnixEpoch));
        Assert.Equal(["a.example"], refused.Since(DateTimeOffset.MinValue));
        Assert.Equal([names[2], names[0], "an invalid name"], refused.Take().Select(one => one.Key));
        refused.Add("b.example", DateTimeOffset.UnixEpoch.AddSeconds(1));
        Assert.Equal(["a.example", "b.example"], refused.Since(DateTimeOffset.MinValue));
        Assert.Equal(["b.example"], refused.Since(DateTimeOffset.UnixEpoch));
        _ = refused.Take();

        for (int number = 0; number <= RefusedLookups.NamesMax; number++)
        {
            refused.Add($"n{number}.example", DateTimeOffset.UnixEpoch);
        }

        Assert.Equal(RefusedLookups.NamesMax, refused.Take().Length);
    }
}
