using Akka.Actor;
using Akka.Event;

namespace MeshNet.Daemon.AdminCluster;

/// <summary>
/// Forwards the admin system's log to the main system's. Akka's own lines become debug: remoting logs an error with a stack trace for every unreachable host, which
/// membership has already reported.
/// </summary>
internal sealed class AdminLog(IActorRefProvider provider, EventStream log) : MinimalActorRef
{
    private const string OurActors = "/user/";

    public override ActorPath Path { get; } = provider.RootPath / "log";

    public override IActorRefProvider Provider => provider;

    public static void Attach(ActorSystem admin, EventStream log) =>
        admin.EventStream.Subscribe(new AdminLog(((ExtendedActorSystem)admin).Provider, log), typeof(LogEvent));

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is LogEvent logged)
        {
            bool isOurs = logged.LogSource.Contains(OurActors, StringComparison.Ordinal);
            log.Publish(isOurs ? logged : new Debug(logged.Cause, logged.LogSource, logged.LogClass, logged.Message));
        }
    }
}
