using MeshNet.Actors.Transport;

namespace MeshNet.Actors.AdminCluster;

/// <summary>Hands what other admin systems send to the links of this one. It runs beside the node's other actors and does no more than that.</summary>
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
