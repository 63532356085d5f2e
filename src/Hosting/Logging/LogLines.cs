using Akka.Actor;
using Akka.Event;

namespace MeshNet.Hosting.Logging;

/// <summary>Passes an actor system's log events to the daemon's log synchronously, so that a crash loses nothing.</summary>
public sealed class LogLines(IActorRefProvider provider, DaemonLog log) : MinimalActorRef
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

    /// <summary>A logger for code that logs on behalf of an actor.</summary>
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
