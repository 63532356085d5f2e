using System.Text;
using MeshNet.Linux.Ingress;
using MeshNet.Testing;

namespace MeshNet.Linux.Tests.Ingress;

public sealed class ListeningSocketsFuzzTests
{
    private const string Listing = """
        sl local_address rem_address st
         0: 020012AC:0050 00000000:0000 0A
         1: 0000000000000000FFFF00000100007F:01BB 00000000000000000000000000000000:0000 0A
         2: 020012AC:0050 010012AC:9C40 01
        """;

    [Fact]
    public void A_listing_gives_its_listeners_and_a_damaged_one_throws_nothing()
    {
        byte[] sound = Encoding.ASCII.GetBytes(Listing);
        Assert.Equal("172.18.0.2:80 127.0.0.1:443", Parse(sound));
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(Fuzz.Damage(random, sound), bytes => Parse(bytes));
        }
    }

    [Fact]
    public void A_message_of_sock_diag_gives_its_listener_and_a_damaged_one_is_at_worst_refused()
    {
        byte[] sound = [2, 10, 0, 0, 0, 80, 0, 0, 172, 18, 0, 2, .. new byte[60]];
        Assert.Equal("172.18.0.2:80", $"{Read(sound)}");
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(Fuzz.Damage(random, sound), bytes =>
                Assert.True(Record.Exception(() => Read(bytes)) is null or InvalidDataException));
        }
    }

    private static IPEndPoint? Read(byte[] payload) =>
        SocketDiagnostics.TryRead(new(new() { Type = 20 }, payload), out ListedSocket? found) ? found.Own : null;

    private static string Parse(byte[] text) =>
        string.Join(' ', ListeningSockets.Parse(Encoding.ASCII.GetString(text).Split('\n'), "tcp"));
}
