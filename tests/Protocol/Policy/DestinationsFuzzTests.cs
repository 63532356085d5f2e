using System.Text;
using MeshNet.Protocol.Policy;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Policy;

public sealed class DestinationsFuzzTests
{
    [Theory]
    [InlineData("Photos tcp/80,443, wiki", "photos tcp/80, photos tcp/443, wiki")]
    [InlineData("game udp/27000-27019", "game udp/27000-27019")]
    [InlineData("", null)]
    [InlineData("*", null)]
    [InlineData("tcp/80", null)]
    [InlineData("photos, 80", null)]
    [InlineData("photos:80,443, dns:53/udp", "photos tcp/80, photos tcp/443, dns udp/53")]
    [InlineData("http://photos:80", null)]
    [InlineData(":80", null)]
    [InlineData("photos http", null)]
    [InlineData("from:photos", null)]
    [InlineData("10.0.0.0/8", null)]
    public void A_list_has_names_with_their_ports(string text, string? read) => Assert.Equal(read, Rewritten(text));

    [Fact]
    public void A_damaged_list_is_refused_or_reads_back_the_same()
    {
        foreach (System.Random random in Fuzz.Rounds())
        {
            string text = Encoding.UTF8.GetString(Fuzz.Damage(random, "photos tcp/80,443, game udp/1-9, wiki"u8));
            if (Rewritten(text) is { } read)
            {
                Assert.Equal(read, Rewritten(read));
            }
        }
    }

    private static string? Rewritten(string text) =>
        Destinations.Parse(text) is { } rules ? Destinations.ToText(rules) : null;
}
