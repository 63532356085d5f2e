using MeshNet.Actors.Transport;
using MeshNet.Actors.Transport.Sealing;
using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Tests.Transport;

/// <summary>A virtual machine that is reverted with its memory: a second transport with the same start nonce, and its counters where they were.</summary>
public sealed class SnapshotRevertTests : ThreadedTestKit
{
    private static readonly IPEndPoint Address = IPEndPoint.Parse("192.0.2.2:7946");
    private static readonly ClusterSecret Secret = new(new byte[ClusterSecret.Length]);

    private readonly List<TransportSession> _sessions = [];

    [Fact]
    public void A_reverted_host_uses_no_nonce_again()
    {
        byte[] before = Send(Start(1), new ProbeNack(0));
        byte[] after = Send(Start(1), new ProbeNack(1));

        // Under one key and nonce, messages that begin alike have ciphertexts that begin alike.
        Assert.Equal(before[..PacketHeader.Length], after[..PacketHeader.Length]);
        Assert.NotEqual(before.AsSpan(PacketHeader.Length, 4).ToArray(), after.AsSpan(PacketHeader.Length, 4).ToArray());
    }

    [Fact]
    public void A_reverted_host_is_heard_again_after_one_packet_and_after_each_further_revert()
    {
        Host peer = Start(2);
        Deliver(peer, Send(Start(1), new ProbeNack(0)));
        ExpectMsg<Received>();

        for (uint revert = 1; revert <= 3; revert++)
        {
            Host reverted = Start(1);
            Deliver(peer, Send(reverted, new ProbeNack(0)));
            Deliver(reverted, peer.Network.Sent[^1]);
            Deliver(peer, Send(reverted, new ProbeNack(revert)));

            Assert.Equal(new ProbeNack(revert), ExpectMsg<Received>().Message);
        }
    }

    [Fact]
    public void A_duplicate_is_still_dropped_and_moves_no_counter()
    {
        (Host sender, Host peer) = (Start(1), Start(2));
        byte[] packet = Send(sender, new ProbeNack(0));
        Deliver(peer, packet);
        ExpectMsg<Received>();

        Deliver(peer, packet);
        Deliver(sender, peer.Network.Sent[^1]);

        Assert.Equal(1, Status(peer).Dropped[DropReason.Replayed]);
        Assert.Equal(PacketHeader.Read(packet).Counter + 1, PacketHeader.Read(Send(sender, new ProbeNack(1))).Counter);
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _sessions.ForEach(session => session.Dispose());
    }

    private Host Start(uint number)
    {
        FakePacketNetwork network = new();
        TransportSession session = new(new TransportSettings(new ClusterId(9), new Keyring(Secret), new NodeId(number), StartNonce: number, Port: 7946));
        _sessions.Add(session);
        Host host = new(Sys.ActorOf(PropsFactory.Create(() => new TransportActor(session, network))), network);
        NodeId[] nodes = [new(1), new(2)];
        host.Actor.Tell(new Register(WireType.Probe, WireType.JoinRefusal, TestActor));
        host.Actor.Tell(new MeshView(
            1,
            new NodeId(number),
            nodes.ToImmutableSortedDictionary(node => node, _ => new NodeRecord("host", Address.Address, 1500, "1")),
            ImmutableSortedDictionary<NetworkId, NetworkView>.Empty,
            ImmutableSortedDictionary<string, NetworkId>.Empty,
            []));
        Status(host);
        return host;
    }

    private byte[] Send(Host host, IWireMessage message)
    {
        host.Actor.Tell(new SendToAddress(Address, message));
        Status(host);
        return host.Network.Sent[^1];
    }

    private void Deliver(Host host, byte[] packet)
    {
        host.Network.Arrive(PacketKind.Datagram, Address, packet);
        Status(host);
    }

    /// <summary>Comes after all that the transport was sent before.</summary>
    private TransportStatus Status(Host host)
    {
        Akka.TestKit.TestProbe asker = CreateTestProbe();
        host.Actor.Tell(new GetTransportStatus(), asker);
        return asker.ExpectMsg<TransportStatus>();
    }

    private sealed record Host(IActorRef Actor, FakePacketNetwork Network);
}
