using Akka.Actor;
using MeshNet.Actors.MeshNode;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Control;

/// <summary>The parts of a feature that the management API serves.</summary>
public abstract record DaemonFeature
{
    /// <summary>What the feature's actor is asked for each status; null if the view has all that is needed.</summary>
    public StatusQuestion? Question { get; init; }

    /// <summary>Adds the feature's part of <c>meshnet status</c>.</summary>
    public Func<StatusReport, ActorAnswers, StatusReport> Status { get; init; } = (report, _) => report;

    /// <summary>Makes what carries out the feature's requests. <see cref="IMeshControl.Service"/> finds it.</summary>
    public Func<IMeshAccess, object>? Service { get; init; }

    public Func<IMeshControl, IFeatureRoutes>? Routes { get; init; }

    public Action<FigureReader>? Metrics { get; init; }

    public IFeatureTrace? Trace { get; init; }

    public IFeaturePolicy? Policy { get; init; }

    public static IFeatureTrace[] TracesOf(IEnumerable<DaemonFeature> features) =>
        [.. features.Select(feature => feature.Trace).OfType<IFeatureTrace>()];
}

/// <param name="Whom">Names the actor in the problem that a timeout raises.</param>
public sealed record StatusQuestion(string Whom, Func<MeshNodeParts, IActorRef> Actor, object Question);

/// <summary>A feature's service that adds to <c>meshnet status</c>, in or out of a mesh.</summary>
public interface IStatusSource
{
    StatusReport AddTo(StatusReport status);
}

/// <summary>A feature's HTTP routes. One object serves all listeners, and is disposed of if it can be.</summary>
public interface IFeatureRoutes
{
    /// <param name="reading">Takes the routes whose answers anyone may read.</param>
    /// <param name="writing">Takes the routes that change something or reveal a secret.</param>
    void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing);
}
