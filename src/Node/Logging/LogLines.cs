using Akka.Actor;
using Akka.Event;

namespace MeshNet.Node.Logging;

/// <summary>Hands what an actor system logs to the daemon's log, at once and on the thread that logs, so that a crash loses nothing.</summary>
internal sealed class LogLines(IActorRefProvider provider, DaemonLog log) : MinimalActorRef
{
    public override ActorPath Path { get; } = provider.RootPath / "log";

    public override IActorRefProvider Provider => provider;

    public static void Attach(ActorSystem system, DaemonLog log)
    {
        LogLines lines = new(((ExtendedActorSystem)system).Provider, log);
        foreach (LogLevel one in Enum.GetValues<LogLevel>())
        {
            system.EventStream.Subscribe(lines, one.ClassFor());
        }
    }

    /// <summary>For what is said on behalf of an actor, though not by it.</summary>
    public static ILoggingAdapter OfActor(ActorSystem system, IActorRef actor, Type type) =>
        new BusLogging(system.EventStream, actor.Path.ToString(), type, DefaultLogMessageFormatter.Instance);

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is LogEvent logged)
        {
            log.Write(logged);
        }
    }
}
