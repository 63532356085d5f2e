namespace MeshNet.Messages.Tests.Wire;

public sealed class HostSubnetsRecordTests
{
    [Theory]
    [InlineData("a", 256)]
    [InlineData("\u00fc", 128)]
    [InlineData("\u20ac", 85)]
    [InlineData("\U0001f600", 64)]
    public void What_has_a_subnet_is_cut_to_what_every_host_reads(string wrappedKey, int lettersMax)
    {
        Block subnet = new(0x0A000000, 16);
        string name = string.Concat(Enumerable.Repeat(wrappedKey, 300));
        HostSubnetsRecord record = HostSubnetsRecord.Decode(new HostSubnetsRecord([new(subnet, name)]).Encode());
        Assert.Equal(new TakenSubnet(subnet, string.Concat(Enumerable.Repeat(wrappedKey, lettersMax))), Assert.Single(record.Subnets));
    }

    [Fact]
    public void A_record_of_an_earlier_version_has_no_subnets_of_ipv6()
    {
        HostSubnetsRecord record = new([new(new(0x0A000000, 16), "interface wg0")]);
        byte[] bytes = record.Encode();
        HostSubnetsRecord earlier = HostSubnetsRecord.Decode(bytes.AsSpan(0, bytes.Length - 1));
        Assert.Equal(record.Subnets, earlier.Subnets.AsEnumerable());
        Assert.Empty(earlier.Ipv6);
    }
}
