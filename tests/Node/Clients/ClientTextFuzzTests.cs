using System.Text;
using MeshNet.Cli.Clients;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Clients;

public sealed class ClientTextFuzzTests
{
    private const string Key = "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=";

    [Theory]
    [InlineData("vpn.example.com", "vpn.example.com:7950")]
    [InlineData(" vpn.example.com:51820 ", "vpn.example.com:51820")]
    [InlineData("192.0.2.1:443", "192.0.2.1:443")]
    [InlineData("2001:db8::1", "[2001:db8::1]:7950")]
    [InlineData("[2001:db8::1]:443", "[2001:db8::1]:443")]
    [InlineData("192.0.2.1:0", null)]
    [InlineData("192.0.2.300", null)]
    [InlineData("host:65536", null)]
    [InlineData("host\nPostUp = id", null)]
    public void An_endpoint_is_a_host_with_an_optional_port(string text, string? endpoint) => Assert.Equal(endpoint, ClientText.Endpoint(text, 7950));

    [Theory]
    [InlineData($" {Key}\r\n", Key)]
    [InlineData("hSDwCYkw", null)]
    [InlineData($"AAAA{Key}", null)]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", null)]
    public void A_key_is_32_bytes_in_Base64(string text, string? key) => Assert.Equal(key, ClientText.Key(text)?.ToString());

    /// <summary>wg-quick runs some lines of its configuration as root, so an endpoint must stay one word.</summary>
    [Fact]
    public void Damaged_endpoints_and_keys_are_refused_or_stay_one_word()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string endpoint = Encoding.UTF8.GetString(Fuzz.Damage(random, random.Next(2) == 0 ? "vpn.example.com:51820"u8 : "[2001:db8::1]:443"u8));
            Assert.Matches(@"^[\w.:%\[\]-]*\z", ClientText.Endpoint(endpoint, 7950) ?? "");
            Assert.Matches(@"^([\w+/]{43}=)?\z", $"{ClientText.Key(Encoding.UTF8.GetString(Fuzz.Damage(random, Encoding.UTF8.GetBytes(Key))))}");
        }
    }
}
