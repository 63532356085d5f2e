using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Tests.Networks;

public sealed class StoredOptionsTests
{
    [Theory]
    [InlineData("encrypted", "", true, "encrypted=false")]
    [InlineData("icc", "false", true, "icc=false")]
    [InlineData("multicast", "yes", true, "multicast=false")]
    [InlineData("mtu", "1400", true, "mtu=auto")]
    [InlineData("colour", "blue", true, "mode=vxlan")]
    [InlineData("icc", "", false, "icc=true")]
    public void An_option_that_was_stored_unchecked_gets_a_notice_of_what_is_in_force(string name, string value, bool isFirstFormat, string inForce) =>
        Assert.Contains(inForce, Assert.Single(Notices(name, value, isFirstFormat)).Message.Split("in force:")[1], StringComparison.Ordinal);

    [Theory]
    [InlineData("icc", "false", false)]
    [InlineData("multicast", "true", true)]
    public void An_option_that_was_always_obeyed_gets_none(string name, string value, bool isFirstFormat) => Assert.Empty(Notices(name, value, isFirstFormat));

    private static IEnumerable<Problem> Notices(string name, string value, bool isFirstFormat)
    {
        ImmutableSortedDictionary<string, string> none = ImmutableSortedDictionary<string, string>.Empty;
        byte[] stored = new NetworkRecord("demo", 1, new(0x0A000000, 24), 0x0A000001, 7, 0, false, false, none, none.Add(name, value)).Encode();
        // The first format lacks the last five fields, which take a byte each while they are empty.
        NetworkRecord record = NetworkRecord.Decode(isFirstFormat ? stored[..^5] : stored);
        return StoredOptions.Notices([new(new(1), record, new(1), Closing: false, NameLoses: false, EndpointView.None)]);
    }
}
