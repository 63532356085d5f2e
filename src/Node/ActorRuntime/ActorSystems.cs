using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using MeshNet.Node.Logging;

namespace MeshNet.Node.ActorRuntime;

/// <summary>Builds every actor system of the executable, from the section for Akka that is compiled in (akka.conf).</summary>
internal static class ActorSystems
{
    private const string Section = "akka.conf";

    /// <summary>By how much a timer of the actors may be late; akka.conf says what follows.</summary>
    public static readonly TimeSpan TimerTick = TimeSpan.FromMilliseconds(100);

    public static ActorSystem Create(string name, DaemonLog log)
    {
        // Adapters remember at their birth what is logged: all of it, so that the level can change. The log leaves out what is below.
        Config config = ConfigurationFactory.ParseString($"akka.loglevel = {LogLevel.DebugLevel.StringFor()}").WithFallback(ReadSection(Section));
        ActorSystem system = ActorSystem.Create(name, config);
        LogLines.Attach(system, log);
        return system;
    }

    /// <summary>A system that speaks with others, and so has a section of its own above the common one. Who makes it takes its log.</summary>
    /// <param name="section">The name of what is compiled in.</param>
    public static ActorSystem CreateRemote(string name, string section, Setup setup)
    {
        // ActorSystem.Create does the same, but with a setup it first looks for an App.config, which takes System.Configuration and all of XML.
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
