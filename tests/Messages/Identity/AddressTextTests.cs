namespace MeshNet.Messages.Tests.Identity;

public sealed class AddressTextTests
{
    [Theory]
    [InlineData(" 192.0.2.10 ", "192.0.2.10:0")]
    [InlineData("192.0.2.10:7947", "192.0.2.10:7947")]
    [InlineData("FD00::0010", "[fd00::10]:0")]
    [InlineData("[fd00::10]:53", "[fd00::10]:53")]
    [InlineData("192.0.2.010", null)]
    [InlineData("192.0.2.010:7947", null)]
    [InlineData("0xc0.0.2.10", null)]
    [InlineData("10.1", null)]
    [InlineData("7947", null)]
    public void An_address_is_read_as_written_or_not_at_all(string text, string? expected) => Assert.Equal(expected, AddressText.EndPoint(text)?.ToString());

    [Theory]
    [InlineData("10.0.2.1/24", "10.0.2.0/24")]
    [InlineData(" 10.0.2.0/24", "10.0.2.0/24")]
    [InlineData("fd00::1/64", "fd00::/64")]
    [InlineData("10.0.010.0/24", "10.0.010.0/24")]
    [InlineData("10.2/16", "10.2/16")]
    [InlineData("", "")]
    public void A_subnet_loses_its_host_bits_and_nothing_else_is_guessed(string text, string expected) => Assert.Equal(expected, AddressText.Subnet(text));
}
