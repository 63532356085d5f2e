using MeshNet.Actors.Transport;
using MeshNet.Actors.Transport.Sealing;
using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Tests.Transport;

/// <summary>What the transport takes and answers while the mesh has more than one key.</summary>
public sealed class KeyChangeTests : ActorTestKit
{
    private static readonly ClusterId Cluster = new(9);
    private static readonly NodeId Self = new(1);
    private static readonly NodeId Peer = new(2);
    private static readonly IPEndPoint PeerAddress = IPEndPoint.Parse("192.0.2.2:7946");

    private readonly HeldKey _old = Key(0);
    private readonly HeldKey _new = Key(1);
    private readonly FakePacketNetwork _network = new();
    private readonly TransportSession _session;
    private readonly IActorRef _transport;

    public KeyChangeTests()
    {
        _session = new TransportSession(new TransportSettings(Cluster, new Keyring(_old), Self, StartNonce: 100, Port: 7946));
        _transport = Sys.ActorOf(PropsFactory.Create(() => new TransportActor(_session, _network)), "transport");
        _transport.Tell(new Register(WireType.Probe, WireType.KeyNews, TestActor));
        RunUntilIdle();
    }

    private Keyring Installed => new Keyring(_old).Install(_new);

    private Keyring Retired => Installed.Switch().Retire();

    private KeyNews News => new(_new.Id, Self, new PublicKey(new byte[PublicKey.Length]), [new WrappedKey(Peer, [.. new byte[WrappedKey.SealedBytes]])]);

    [Fact]
    public void Between_install_and_retirement_both_keys_are_taken()
    {
        Use(Installed);
        Arrive(_old, Peer, new ProbeNack(1));
        Arrive(_new, Peer, new ProbeNack(2));
        ExpectMsg<Received>(received => Assert.Equal(new ProbeNack(1), received.Message));
        ExpectMsg<NewerKeyHeard>(heard => Assert.Equal(_new.Id, heard.Key));
        ExpectMsg<Received>(received => Assert.Equal((new ProbeNack(2), false), (received.Message, received.IsRetired)));
    }

    [Fact]
    public void A_member_that_speaks_a_retired_key_is_not_heard_and_gets_its_letter_under_that_key()
    {
        Use(Retired);
        Arrive(_old, Peer, new ProbeNack(1));
        ExpectNoMsg(TimeSpan.Zero);
        Assert.Equal(News.Key, Assert.IsType<KeyNews>(OpenSent(_old)).Key);
    }

    [Fact]
    public void A_stranger_with_a_retired_token_gets_seven_bytes()
    {
        Use(Retired);
        Member thief = new(new NodeId(66), "thief", PeerAddress, new Incarnation(1, 0), 5, MemberStatus.Alive);
        Arrive(_old, thief.Id, new JoinRequest(new MemberClaim(thief)));
        ExpectNoMsg(TimeSpan.Zero);
        Assert.Equal(PacketHeader.ShortLength, _network.Sent.Last().Length);
    }

    [Fact]
    public void News_of_keys_are_taken_under_a_retired_key_and_marked()
    {
        Use(Retired);
        Arrive(_old, Peer, News);
        ExpectMsg<Received>(received => Assert.True(received is { Message: KeyNews, IsRetired: true }));
        Assert.Empty(_network.Sent);
    }

    [Fact]
    public void A_member_that_announces_a_lower_key_under_a_retired_one_gets_the_higher_key()
    {
        Use(Retired);
        Arrive(_old, Peer, News with { Key = _new.Id with { Fingerprint = 0 } });
        Assert.Equal(News.Key, Assert.IsType<KeyNews>(OpenSent(_old)).Key);
    }

    /// <summary>R18: whatever the keys are changed to, and back.</summary>
    [Fact]
    public void No_pair_of_key_and_nonce_is_used_twice_although_a_key_is_forgotten_and_comes_back()
    {
        foreach (Keyring ring in new[] { new Keyring(_old), Retired, new Keyring(_new), new Keyring(_old), Installed, new Keyring(_old) })
        {
            Use(ring);
            _transport.Tell(new SendToAddress(PeerAddress, new ProbeNack(1)));
            RunUntilIdle();
        }

        (uint, ulong)[] used = [.. _network.Sent.Select(packet => PacketHeader.Read(packet)).Select(header => (header.ClusterTag, header.Counter))];
        Assert.Equal(6, used.Length);
        Assert.Equal(used.Distinct(), used);
    }

    private static HeldKey Key(byte stamp)
    {
        ClusterSecret secret = new([.. Enumerable.Repeat(stamp, ClusterSecret.Length)]);
        return new HeldKey(new KeyId(stamp, secret.Fingerprint), secret);
    }

    private void Use(Keyring ring)
    {
        _transport.Tell(new UseKeys(ring, News));
        RunUntilIdle();
    }

    private void Arrive(HeldKey key, NodeId from, IWireMessage message)
    {
        using PacketSealer sealer = new(new ClusterKeys(Cluster, key.Secret), from, startNonce: 200);
        _network.Arrive(PacketKind.Datagram, PeerAddress, sealer.Seal(PacketKind.Datagram, MessageCodec.Encode(message)));
        RunUntilIdle();
    }

    private IWireMessage OpenSent(HeldKey key)
    {
        using PacketOpener opener = new(new ClusterKeys(Cluster, key.Secret), Peer, startNonce: 200);
        return MessageCodec.Decode(opener.Open(PacketKind.Datagram, _network.Sent.Last()).Plain.Span);
    }
}
