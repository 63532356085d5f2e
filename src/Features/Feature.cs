using System.CommandLine;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Cli;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Dns;
using MeshNet.Docker.Engine;
using MeshNet.Features.Ports;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;

namespace MeshNet.Features;

/// <summary>
/// Every part of one feature. Each feature declares this in its own folder, and the program's <c>FeatureList</c> is
/// the only other file that names it.
/// </summary>
/// <param name="Open">
/// Opens the feature's adapters when the host enters a mesh, and says how to start its actor; null if it has none.
/// </param>
/// <param name="Problems">The feature's sections of the problem reference.</param>
public sealed record Feature(Func<HostResources, FeatureActor>? Open, params ImmutableArray<ProblemFeature> Problems)
    : DaemonFeature
{
    /// <summary>Adds the feature's commands to <c>meshnet</c>.</summary>
    public Action<RootCommand, CliContext>? Commands { get; init; }

    /// <summary>Runs before the daemon is ready, and so at a boot before dockerd starts.</summary>
    public Action<MeshNetSettings, ILoggingAdapter>? Prepare { get; init; }

    /// <summary>Runs while the daemon serves its API, in or out of a mesh, and ends by being cancelled.</summary>
    public Func<IMeshControl, ActorSystem, CancellationToken, Task>? Run { get; init; }

    public DoctorCheck? Doctor { get; init; }

    /// <summary>The kernel objects that doctor tries, reset removes and the manual lists.</summary>
    public Func<ImmutableArray<KernelDeclaration>> Kernel { get; init; } = () => [];
}

/// <summary>What the features of a host share while it is in a mesh.</summary>
/// <param name="Opened">Takes what must be closed when the host leaves the mesh or the daemon stops.</param>
/// <param name="Warn">Receives warnings for the operator, on any thread.</param>
public sealed record HostResources(
    MeshNetSettings Settings, IDurableStore Store, EngineAdapter Engine, OverlayHost Overlays, GatewayHost Gateway, NameServers NameServers, DisposeStack Opened,
    Action<Problem> Warn)
{
    public ContainerProcesses Processes { get; } =
        ContainerProcesses.OfThisHost(Settings.Driver.StartTimeout, Engine.Directories);

    public HostPorts Ports { get; } = Opened.Add(new HostPorts(Gateway)
    {
        IngressAddresses = Settings.Ingress.Addresses,
        OwnUdpPorts = [Settings.VxlanPort, Settings.Tunnel.Port, Settings.Tunnel.ClientPort],
    });
}
