namespace MeshNet.Messages.Tests.Records;

public sealed class PublishedRangeTests
{
    [Fact]
    public void Ports_in_a_row_are_one_mapping_and_each_address_has_its_own()
    {
        PublishedRange[] single =
            [Of("0.0.0.0", 8001, 81), Of("0.0.0.0", 8000, 80), Of("0.0.0.0", 8002, 443), Of("[::1]", 8003, 444)];

        IEnumerable<PublishedRange> read = PublishedRange.Parse(PublishedRange.Describe(single));

        Assert.Equal(
            ["0.0.0.0:8000-8001:80-81/tcp", "0.0.0.0:8002:443/tcp", "[::1]:8003:444/tcp"],
            read.Select(one => $"{one.Address}:{one.OnHost.Numbers}:{one.InContainer}"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0.0.0.0 80/tcp")]
    [InlineData("0.0.0.0 http 80,  ")]
    [InlineData("0.0.0.0 80/tcp 70000")]
    public void A_damaged_label_has_no_mapping(string label) => Assert.Empty(PublishedRange.Parse(label));

    private static PublishedRange Of(string address, ushort onHost, ushort inContainer) =>
        new(address, new("tcp", onHost, onHost), inContainer);
}
