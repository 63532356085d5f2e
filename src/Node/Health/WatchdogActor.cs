using Akka.Actor;
using MeshNet.Actors.Events;
using MeshNet.Node.Daemon;

namespace MeshNet.Node.Health;

/// <summary>
/// Tells the service manager that the daemon lives, each time that all of its parts have answered: first those that <see cref="HostSnapshot"/>
/// has asked, then the plugin, which dockerd depends on. A daemon with a part that stays stuck is so restarted, which no container notices.
/// </summary>
internal sealed class WatchdogActor : ReceiveActor
{
    public WatchdogActor(ServiceManager manager, IActorRef plugin)
    {
        Receive<HostSnapshot>(look =>
        {
            if (look.IsAnswered)
            {
                plugin.Tell(new Identify(null));
            }
        });
        Receive<ActorIdentity>(answer =>
        {
            if (answer.Subject is not null)
            {
                manager.TellAlive();
            }
        });
    }

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(HostSnapshot));
}
