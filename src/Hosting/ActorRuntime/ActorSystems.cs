using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using MeshNet.Hosting.Logging;

namespace MeshNet.Hosting.ActorRuntime;

/// <summary>Creates every actor system of the executable from the embedded akka.conf.</summary>
public static class ActorSystems
{
    private const string Section = "akka.conf";

    /// <summary>How late an actor's timer may fire; akka.conf lists the consequences.</summary>
    public static readonly TimeSpan TimerTick = TimeSpan.FromMilliseconds(100);

    public static ActorSystem Create(string name, DaemonLog log)
    {
        // Logging adapters cache the level when created, so enable all levels and filter in DaemonLog, whose level can change.
        Config config = ConfigurationFactory.ParseString($"akka.loglevel = {LogLevel.DebugLevel.StringFor()}").WithFallback(ReadSection(Section));
        ActorSystem system = ActorSystem.Create(name, config);
        LogLines.Attach(system, log);
        return system;
    }

    /// <summary>Creates a system with remoting, whose own configuration overrides akka.conf. The caller attaches the log.</summary>
    /// <param name="section">The embedded resource's name.</param>
    public static ActorSystem CreateRemote(string name, string section, Setup setup)
    {
        // ActorSystem.Create does the same, but given a setup it probes for App.config, which loads System.Configuration and System.Xml.
        ActorSystemImpl system = new(name, ReadSection(section).WithFallback(ReadSection(Section)), ActorSystemSetup.Create(setup));
        system.Start();
        return system;
    }

    private static Config ReadSection(string name)
    {
        using Stream section = typeof(ActorSystems).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"the executable was built without {name}");
        using StreamReader reader = new(section);
        return ConfigurationFactory.ParseString(reader.ReadToEnd());
    }
}
