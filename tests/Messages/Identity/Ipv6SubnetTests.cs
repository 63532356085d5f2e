namespace MeshNet.Messages.Tests.Identity;

public sealed class Ipv6SubnetTests
{
    private static readonly Block Ipv4Subnet = Block.TryParse("10.0.5.0/24", out Block parsed) ? parsed : default;

    [Theory]
    [InlineData("fd00:1::/64", "10.0.5.1", "fd00:1::1")]
    [InlineData("fd00:1::/64", "10.0.5.16", "fd00:1::10")]
    [InlineData("2001:db8::ff00/120", "10.0.5.254", "2001:db8::fffe")]
    public void An_address_goes_with_the_one_at_the_same_place(string text, string ipv4, string ipv6)
    {
        Ipv6Subnet subnet = Parse(text);
        Assert.True(Ipv4.TryParse(ipv4, out uint address));

        Assert.Equal(IPAddress.Parse(ipv6), subnet.Counterpart(address, Ipv4Subnet));
        Assert.True(subnet.TryFind(IPAddress.Parse(ipv6), Ipv4Subnet, out uint found));
        Assert.Equal(address, found);
    }

    [Theory]
    [InlineData("fd00:1::100")]
    [InlineData("fd00:1:0:1::5")]
    [InlineData("fd00::ffff")]
    [InlineData("10.0.5.5")]
    public void An_address_outside_the_mapped_range_has_no_ipv4_counterpart(string address) =>
        Assert.False(Parse("fd00:1::/64").TryFind(IPAddress.Parse(address), Ipv4Subnet, out _));

    [Theory]
    [InlineData("fd00::1/64")]
    [InlineData("fd00::")]
    [InlineData("fd00::/129")]
    [InlineData("fd00::/-1")]
    [InlineData("fe80::%2/64")]
    [InlineData("10.0.0.0/8")]
    [InlineData("")]
    [InlineData(null)]
    public void What_is_no_subnet_is_not_read(string? text) => Assert.False(Ipv6Subnet.TryParse(text, out _));

    [Theory]
    [InlineData("fd00::/64", "fd00::/80", true)]
    [InlineData("fd00::/80", "fd00::/64", true)]
    [InlineData("fd00::/64", "fd00:0:0:1::/64", false)]
    [InlineData("::/0", "fd00::/64", true)]
    public void Subnets_overlap_when_one_holds_the_other(string one, string other, bool expected) =>
        Assert.Equal(expected, Parse(one).Overlaps(Parse(other)));

    [Fact]
    public void A_block_of_the_IPv4_subnet_has_its_counterpart() =>
        Assert.Equal(Parse("fd00::40/122"), Parse("fd00::/64").CounterpartOf(new Block(Ipv4Subnet.Start + 64, 26), new NetworkSubnets(Ipv4Subnet, [])));

    [Fact]
    public void A_network_keeps_it_on_its_way_and_does_without_where_an_earlier_version_wrote_none()
    {
        NetworkRecord record = new(
            "demo", 1, Ipv4Subnet, Ipv4Subnet.Start + 1, 5, 0, Internal: false, FromPool: true,
            ImmutableSortedDictionary<string, string>.Empty, ImmutableSortedDictionary<string, string>.Empty);
        NetworkRecord both = record with { Ipv6 = Parse("fd00:1::/64") };

        Assert.Equal(both.Ipv6, NetworkRecord.Decode(both.Encode()).Ipv6);
        Assert.Null(NetworkRecord.Decode(record.Encode()).Ipv6);
        Assert.Equal(17, both.Encode().Length - record.Encode().Length);
    }

    private static Ipv6Subnet Parse(string text)
    {
        Assert.True(Ipv6Subnet.TryParse(text, out Ipv6Subnet subnet));
        Assert.Equal(text, subnet.ToString());
        return subnet;
    }
}
