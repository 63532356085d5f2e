using Akka.Actor;
using Akka.Event;

namespace MeshNet.Node.AdminCluster;

/// <summary>
/// What the admin system logs goes into the log of the node's own. Akka's remoting calls each host that it does not reach an error, with a stack trace;
/// membership has told of it already, so what Akka itself says there is only for those who look for a fault.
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
