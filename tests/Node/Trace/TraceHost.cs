using Akka.Actor;
using MeshNet.Actors;
using MeshNet.Actors.Paths;
using MeshNet.Actors.Transport;
using MeshNet.Linux.Overlay;
using MeshNet.Node.Contracts;
using MeshNet.Node.Paths;
using MeshNet.Node.Trace;
using MeshNet.Protocol.Keys;

namespace MeshNet.Node.Tests.Trace;

/// <summary>Of a daemon, only the two actors that ping for a trace. Nothing repairs the kernel, and there is no gossip.</summary>
internal sealed class TraceHost : IPacketNetwork
{
    private const ushort Port = 7948;

    public PacketNetworkStatus Status => PacketNetworkStatus.Empty;

    public static async Task<TraceHalf> ReadAsync(OverlayHost host, TracePath path, int processId)
    {
        using TransportSession session = new(new(new ClusterId(9), new Keyring(new ClusterSecret(new byte[ClusterSecret.Length])), new NodeId(9), StartNonce: 1, 7947));
        ActorSystem system = ActorSystem.Create("trace", "akka.loglevel = WARNING");
        try
        {
            Props props = PropsFactory.Create(() => new TransportActor(session, new TraceHost()));
            IActorRef transport = system.ActorOf(props.WithDispatcher(Akka.Dispatch.Dispatchers.DefaultDispatcherId));
            IActorRef tests = system.ActorOf(PropsFactory.Create(() => new OnDemandProbesActor(transport, new PathProbes(host, host.Tunnel, Port, 7949))));

            // It answers only after it has told the transport of itself.
            await tests.Ask<ActorIdentity>(new Identify(0), TimeSpan.FromSeconds(30));
            return await new TraceReader(host, Port, new(transport, TimeSpan.FromSeconds(30))).ReadAsync(path, processId, default);
        }
        finally
        {
            await system.Terminate();
        }
    }

    public void Start(IPacketHandler handler)
    {
    }

    public void SendDatagram(IPEndPoint to, ReadOnlyMemory<byte> packet) => Assert.Fail("a host without members sends nothing");

    public void SendUnfragmented(IPEndPoint to, ReadOnlyMemory<byte> packet) => SendDatagram(to, packet);

    public void SendStream(IPEndPoint to, ReadOnlyMemory<byte> packet) => SendDatagram(to, packet);
}
