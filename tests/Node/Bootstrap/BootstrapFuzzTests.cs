using System.Text;
using MeshNet.Daemon.Bootstrap;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Bootstrap;

public sealed class BootstrapFuzzTests
{
    [Fact]
    public void Seed_lists_secrets_and_patterns_are_read_or_refused()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Takes<FormatException>(Fuzz.Damage(random, "a.example:80, 192.0.2.1\n[2001:db8::1]:9"u8), bytes => SeedName.ParseList(Encoding.UTF8.GetString(bytes)));
            Fuzz.Takes<FormatException>(Fuzz.Damage(random, "0123456789abcdef0123456789abcdef\n"u8), bytes => SecretFile.Parse(Encoding.UTF8.GetString(bytes), false));
            Fuzz.Feed(Fuzz.Damage(random, random.Next(2) == 0 ? "10.1.0.0/16"u8 : "eth0.100"u8), bytes => AddressPattern.Parse(Encoding.UTF8.GetString(bytes)));
        }
    }

    [Fact]
    public void A_side_channel_opens_only_what_was_sealed_with_its_secret_and_only_once()
    {
        ClusterSecret secret = new(new byte[ClusterSecret.Length]);
        using SideChannel sender = new(default, secret);
        using SideChannel receiver = new(default, secret);
        using SideChannel otherSalt = new(new(1), secret);
        foreach (Random random in Fuzz.Rounds())
        {
            byte[] plain = Fuzz.Noise(random, 200);
            byte[] packet = sender.Seal(plain);
            byte[] damaged = Fuzz.Damage(random, packet);

            Assert.True(damaged.AsSpan().SequenceEqual(packet) || receiver.Open(damaged) is null, Fuzz.Show(damaged));
            Assert.Null(otherSalt.Open(packet));
            Assert.Equal(plain, receiver.Open(packet));
            Assert.Null(receiver.Open(packet));
        }
    }
}
