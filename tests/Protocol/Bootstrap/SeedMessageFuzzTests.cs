using MeshNet.Protocol.Bootstrap;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Bootstrap;

public sealed class SeedMessageFuzzTests
{
    private static readonly IPEndPoint One = IPEndPoint.Parse("192.0.2.1:7947");
    private static readonly IPEndPoint Other = IPEndPoint.Parse("[2001:db8::1]:1");

    private static readonly SeedMessage[] Messages =
    [
        new SeedProbe(1, One, Other) { Role = SeedRole.Member, Ballot = 2 },
        new SeedAnswer(1, Other, One) { Role = SeedRole.MemberWithOtherKey, Ballot = 2, Host = 3, Vote = 4, IsReady = true, Mesh = new(5) },
    ];

    [Fact]
    public void Messages_and_votes_are_read_back_and_later_fields_are_ignored()
    {
        Assert.All(Messages, message => Assert.Equal(message, SeedMessage.Decode([.. message.Encode(), 9, 9])));
        Assert.Equal(new FounderVote(7, Other), FounderVote.Decode(new FounderVote(7, Other).Encode()));
    }

    [Fact]
    public void Damaged_bytes_are_refused_or_handled()
    {
        BootstrapStateMachine machine = new(new(1, TimeSpan.Zero), new SplitMix64(1), stored: null);
        foreach (System.Random random in Fuzz.Rounds())
        {
            machine.BeginRound(new([One, Other]), One, TimeSpan.Zero);
            Fuzz.Takes<WireFormatException>(Fuzz.Damage(random, Messages[random.Next(2)].Encode()), bytes => machine.Receive(SeedMessage.Decode(bytes), Other, TimeSpan.Zero));
            Fuzz.Takes<WireFormatException>(Fuzz.Damage(random, new FounderVote(7, Other).Encode()), bytes => FounderVote.Decode(bytes));
            Assert.IsType<BootstrapEffect.Wait>(machine.EndRound(TimeSpan.Zero)[^1]);
        }
    }
}
