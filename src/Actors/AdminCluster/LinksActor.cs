using MeshNet.Actors.Transport;

namespace MeshNet.Actors.AdminCluster;

/// <summary>Passes frames from other admin systems to this host's links. Runs in the local actor system.</summary>
public sealed class LinksActor : TransportReceiver
{
    private readonly IActorRef _transport;

    public LinksActor(IActorRef transport, ClusterLinks links)
    {
        _transport = transport;
        Receive<Received>(received => links.Receive(received.From, (ClusterFrame)received.Message));
    }

    protected override void PreStart() => _transport.Tell(new Register(WireType.ClusterFrame, WireType.ClusterFrame, Self));
}
