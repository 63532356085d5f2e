using MeshNet.Actors;
using MeshNet.Actors.Bridges;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Ingress;
using MeshNet.Actors.Tunnel;

namespace MeshNet.Node.Health;

/// <summary>Every kind of problem, by feature, and which of them explain others.</summary>
public static class ProblemRegistry
{
    public static ImmutableArray<ProblemFeature> Features { get; } =
    [
        new("Daemon", [DaemonProblems.TaskFailed]),
        new("Network options", [Protocol.Networks.OptionProblems.Unchecked]),
        new("Kernel", [ReconcilerProblems.KernelError, ReconcilerProblems.Stalled, ReconcilerProblems.Repaired]),
        new("Overlays", [DriverProblems.OverlayPending, DriverProblems.EndpointWithheld, DriverProblems.InterfaceMissing, DriverProblems.UnknownLink]),
        new("Egress", [GatewayProblems.Misconfigured, GatewayProblems.ForwardingOff, GatewayProblems.Ipv6ForwardingOff]),
        new("Ingress", [IngressProblems.PortUnavailable, IngressProblems.ContainerUnreachable, IngressProblems.PortConflict]),
        new("Routes", [BridgeProblems.NoRoute, BridgeProblems.ExportOutdated, BridgeProblems.StrictReversePath]),
        new("Encryption", [TunnelProblems.Unavailable]),
    ];

    public static ImmutableArray<ProblemCause> Causes { get; } =
    [
    ];

    public static IEnumerable<ProblemType> Types => Features.SelectMany(feature => feature.Types);
}

/// <param name="Title">Its heading in the reference.</param>
public sealed record ProblemFeature(string Title, ImmutableArray<ProblemType> Types);

/// <summary>One cause gives one finding: while <paramref name="Cause"/> is reported, its <paramref name="Effects"/> are not shown.</summary>
public sealed record ProblemCause(ProblemType Cause, ImmutableArray<ProblemType> Effects)
{
    /// <summary>Whether it explains only the effects with its own subject, such as the same host.</summary>
    public bool IsPerSubject { get; init; }
}
