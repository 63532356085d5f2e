using System.Text;
using MeshNet.Dns;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Dns;

public sealed class DockerdDnsFuzzTests
{
    private const string Sound = """{ "dns": ["192.0.2.3", "2001:db8::53"], "dns-search": ["example.org"] }""";

    [Fact]
    public void Both_forms_of_the_option_and_the_file_are_read() => Assert.Equal(
        "192.0.2.1 192.0.2.2 192.0.2.3 2001:db8::53",
        string.Join(' ', DockerdDns.Of(new(["dockerd", "--dns", "192.0.2.1", "--dns-search=192.0.2.9", "--dns=192.0.2.2", "--dns"], Sound))));

    [Fact]
    public void A_damaged_file_gives_no_more_servers_than_it_has_strings()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            string text = Encoding.UTF8.GetString(Fuzz.Damage(random, Encoding.UTF8.GetBytes(Sound)));
            Assert.InRange(DockerdDns.Of(new([], text)).Length, 0, text.Count(character => character is '"' or ','));
        }
    }
}
