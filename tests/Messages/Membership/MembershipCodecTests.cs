namespace MeshNet.Messages.Tests.Membership;

public sealed class MembershipCodecTests
{
    public static TheoryData<int> Indexes => [.. Enumerable.Range(0, Samples.All.Count)];

    [Theory]
    [MemberData(nameof(Indexes))]
    public void A_message_comes_back_as_it_was_written(int index)
    {
        IWireMessage message = Samples.All[index];
        byte[] bytes = MessageCodec.Encode(message);

        IWireMessage decoded = MessageCodec.Decode(bytes);

        Assert.Equal(message.GetType(), decoded.GetType());
        Assert.Equal(bytes, MessageCodec.Encode(decoded));
    }

    [Fact]
    public void An_unchecked_join_request_only_appends_to_what_earlier_versions_read()
    {
        JoinRequest request = new(Samples.Claim());
        byte[] bytes = MessageCodec.Encode(request with { IsUnchecked = true });

        Assert.Equal(MessageCodec.Encode(request), bytes[..^1]);
        Assert.True(Assert.IsType<JoinRequest>(MessageCodec.Decode(bytes)).IsUnchecked);
        Assert.False(Assert.IsType<JoinRequest>(MessageCodec.Decode(bytes.AsSpan(..^1))).IsUnchecked);
    }

    [Fact]
    public void Every_type_has_a_sample() =>
        Assert.Equal(Enum.GetValues<WireType>(), Samples.All.Select(message => message.Type).Distinct().Order());

    [Fact]
    public void A_claim_keeps_every_field()
    {
        JoinRequest request = new(Samples.Claim(MemberStatus.Suspect, Samples.Bob, remembered: true));

        JoinRequest decoded = Assert.IsType<JoinRequest>(MessageCodec.Decode(MessageCodec.Encode(request)));

        Assert.Equal(request.Joiner, decoded.Joiner);
        Assert.Equal(request.Joiner.WireLength, MessageCodec.Encode(request).Length - 1);
    }

    [Fact]
    public void A_heartbeat_keeps_its_hashes()
    {
        IPEndPoint own = IPEndPoint.Parse("10.0.0.1:7947");
        IWireMessage[] sent =
        [
            new LinkProbe(5, Samples.Bob, own) { TableHash = 1, RootHash = 2 },
            new LinkAck(5, own, own, Inbound.Open) { TableHash = 3 },
        ];

        Assert.Equal(sent, sent.Select(message => MessageCodec.Decode(MessageCodec.Encode(message))));
    }

    [Theory]
    [MemberData(nameof(Indexes))]
    public void A_message_that_ends_too_early_is_refused(int index)
    {
        // The last fields of these two are optional.
        byte[] bytes = MessageCodec.Encode(Samples.All[index] switch
        {
            PathAnswer answer => answer with { Clock = null },
            BlockAsk ask => ask with { RecentlyReleased = false, Within = [] },
            IWireMessage message => message,
        });

        for (int length = 0; length < bytes.Length; length++)
        {
            Assert.Throws<WireFormatException>(() => MessageCodec.Decode(bytes.AsSpan(0, length)));
        }
    }

    [Fact]
    public void An_unknown_status_a_long_name_and_port_zero_are_refused()
    {
        Member member = Samples.Claim().Member;
        MemberClaim[] wrong =
        [
            new(member with { Status = (MemberStatus)9 }),
            new(member with { Name = new string('n', MemberClaim.NameBytesMax + 1) }),
            new(member with { Address = new IPEndPoint(IPAddress.Loopback, 0) }),
        ];
        foreach (MemberClaim claim in wrong)
        {
            byte[] bytes = MessageCodec.Encode(new JoinRequest(claim));
            Assert.Throws<WireFormatException>(() => MessageCodec.Decode(bytes));
        }
    }
}
