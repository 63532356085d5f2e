using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>
/// Sends and captures the packets of the tests that <see cref="PathProber"/> runs for doctor and trace. It is apart from <see cref="PathsActor"/> because it must also work
/// while a call of that actor to the kernel hangs.
/// </summary>
public sealed class OnDemandProbesActor : TaskActor
{
    private readonly IActorRef _transport;
    private readonly IProbeSockets _sockets;
    private readonly ProbeSender _sender;

    public OnDemandProbesActor(IActorRef transport, IProbeSockets sockets)
    {
        (_transport, _sockets, _sender) = (transport, sockets, new(sockets, transport, Context.GetLogger(), LogLevel.WarningLevel));
        Receive<TestEffects>(batch => Array.ForEach([.. batch.Effects], Execute));
        Receive<PingsEnded>(transport.Tell);
        Receive<ProberStopped>(_ => _sender.Dispose());
    }

    protected override void PreStart() => _transport.Tell(new ExecuteTests(Self));

    protected override void PostStop() => _sender.Dispose();

    private void Execute(PathEffect effect)
    {
        if (effect is PathEffect.Ping ping)
        {
            Await(_sockets.PingAsync(ping.Probes, ping.Timeout), sizes => new PingsEnded(ping.Request, sizes, null), failure => new PingsEnded(ping.Request, [], failure.Message));
        }
        else
        {
            _sender.Execute(effect);
        }
    }
}
