using Akka.Actor;
using MeshNet.Actors;
using MeshNet.Actors.Events;

namespace MeshNet.Hosting.Service;

/// <summary>
/// Pings the systemd watchdog each time all parts of the daemon have responded: first those polled for <see cref="HostSnapshot"/>, then the plugin, which dockerd depends
/// on. A daemon with a stuck part is thus restarted, which does not affect containers.
/// </summary>
public sealed class WatchdogActor : MatchingActor
{
    public WatchdogActor(ServiceManager manager, IActorRef plugin)
    {
        Receive<HostSnapshot>(snapshot =>
        {
            if (snapshot.IsAnswered)
            {
                plugin.Tell(new Identify(null));
            }
        });
        Receive<ActorIdentity>(answer =>
        {
            if (answer.Subject is not null)
            {
                manager.NotifyWatchdog();
            }
        });
    }

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(HostSnapshot));
}
