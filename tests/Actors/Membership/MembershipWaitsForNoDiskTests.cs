using MeshNet.Actors.Gossip;
using MeshNet.Actors.Membership;
using MeshNet.Actors.Tests.Support;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors.Tests.Membership;

/// <summary>On threads, as in the daemon: a disk that hangs in a commit holds up the brain, and membership answers all the same.</summary>
public sealed class MembershipWaitsForNoDiskTests : ThreadedTestKit
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly NodeId Self = new(1);
    private static readonly Member Peer = new(
        new NodeId(2), "node2", IPEndPoint.Parse("192.0.2.2:7946"), new Incarnation(1, 0), 200, MemberStatus.Alive);

    private readonly ManualResetEventSlim _disk = new();
    private readonly ManualResetEventSlim _hangs = new();

    [Fact]
    public void Probes_and_joins_are_answered_while_a_commit_hangs()
    {
        FakeStore store = new()
        {
            Committing = () =>
            {
                _hangs.Set();
                _disk.Wait();
            },
        };
        SwimIdentity identity = new(Self, "node1", IPEndPoint.Parse("192.0.2.1:7946"), 1, 100);
        IActorRef membership = Sys.ActorOf(
            PropsFactory.Create(() => new MembershipActor(SwimOptions.Default, identity, store, TestActor, new SplitMix64(1))));
        GossipSetup setup = new(
            Self, 1, Founds: true, new MeshSettings(), new NodeRecord("node1", IPAddress.Parse("192.0.2.1"), 1500, "0.1"), new SplitMix64(1),
            store, new ClusterSecret(new byte[ClusterSecret.Length]), TestActor, membership);
        Sys.ActorOf(PropsFactory.Create(() => new GossipActor(setup)));
        Assert.True(_hangs.Wait(Timeout));

        membership.Tell(From(new JoinRequest(new MemberClaim(Peer))));
        FishForMessage(message => message is SendToAddress { Message: JoinAccept }, Timeout);
        membership.Tell(From(new Probe(5, Self, 0, Introduces: false, [])));
        FishForMessage(message => message is SendToAddress { Message: ProbeAck { Sequence: 5 } }, Timeout);
    }

    protected override void Dispose(bool disposing)
    {
        _disk.Set();
        base.Dispose(disposing);
        _disk.Dispose();
        _hangs.Dispose();
    }

    private static Received From(IWireMessage message) => new(Peer.Id, Peer.Address, message) { StartNonce = Peer.StartNonce };
}
