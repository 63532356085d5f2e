using MeshNet.Protocol.Egress;

namespace MeshNet.Protocol.Tests.Egress;

public sealed class LearnedAddressesTests
{
    private static readonly EgressSite s_site = EgressSite.Empty.WithAdvertised(IPAddress.Parse("203.0.113.7"));

    private readonly LearnedAddresses _learned = new();

    [Theory]
    [InlineData("192.168.1.1")]
    [InlineData("::ffff:192.168.1.1")]
    [InlineData("fd00::1")]
    [InlineData("203.0.113.7")]
    public void A_name_opens_no_private_address_and_none_of_the_host(string address) => Assert.False(Add(address));

    [Fact]
    public void A_full_set_takes_no_address_until_some_have_been_unused_for_an_hour()
    {
        Assert.Equal(LearnedAddresses.CountMax, Enumerable.Range(1, 5000).Count(one => Add($"2001:db8::{one}")));

        _learned.Expire(s_site, TimeSpan.FromMinutes(59), _ => 0, _ => false);
        Assert.False(Add("203.0.113.1"));

        _learned.Expire(s_site, TimeSpan.FromMinutes(61), _ => 0, _ => false);
        Assert.True(Add("203.0.113.1"));
    }

    [Theory]
    [InlineData("a.example", "203.0.113.2", false)]
    [InlineData("a.example", "203.0.113.1", true)]
    [InlineData("a.example", "2001:db8::1", true)]
    [InlineData("b.example", "203.0.113.2", true)]
    public void An_unused_address_stays_until_an_answer_replaces_it(string name, string next, bool stays)
    {
        Add("203.0.113.1");
        Add(next, name);

        _learned.Expire(s_site, TimeSpan.FromDays(40), _ => 0, _ => false);

        Assert.Equal(stays, _learned.All.Any(one => $"{one.Address}" == "203.0.113.1"));
    }

    private bool Add(string address, string name = "a.example") =>
        _learned.Learn("*.example", new(name, [IPAddress.Parse(address)]), s_site, TimeSpan.Zero).Length > 0;
}
