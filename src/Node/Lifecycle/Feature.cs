using Akka.Actor;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Linux.Overlay;
using MeshNet.Node.Configuration;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Dns;
using MeshNet.Node.Docker;
using MeshNet.Node.GatewayBridge;
using MeshNet.Node.Health;

namespace MeshNet.Node.Lifecycle;

/// <summary>All that the daemon knows of a feature. Each is declared in its own folder, and listed in <see cref="Features"/>.</summary>
/// <param name="Open">Opens its adapters when the host enters a mesh, and says how to start its actor with them.</param>
/// <param name="Problems">Its sections of the problem reference.</param>
internal sealed record Feature(Func<HostResources, FeatureActor> Open, params ImmutableArray<ProblemFeature> Problems)
{
    /// <summary>What its actor is asked for each status; null if the view has all that the status needs.</summary>
    public StatusQuestion? Question { get; init; }

    /// <summary>Adds its part of <c>meshnet status</c>.</summary>
    public Func<StatusReport, ActorAnswers, StatusReport> Status { get; init; } = (report, _) => report;
}

/// <param name="Whom">Names the actor in the problem that a timeout raises.</param>
internal sealed record StatusQuestion(string Whom, Func<MeshNodeParts, IActorRef> Actor, object Question);

/// <summary>What the features of a host share while it is in a mesh.</summary>
/// <param name="Opened">Takes what must be closed when the host leaves the mesh or the daemon stops.</param>
/// <param name="Warn">Receives warnings for the operator, on any thread.</param>
internal sealed record HostResources(
    MeshNetSettings Settings, IDurableStore Store, EngineAdapter Engine, OverlayHost Overlays, GatewayHost Gateway, NameServers NameServers, DisposeStack Opened,
    Action<Problem> Warn)
{
    public ContainerProcesses Processes { get; } = ContainerProcesses.OfThisHost(Settings.Driver.StartTimeout);
}
