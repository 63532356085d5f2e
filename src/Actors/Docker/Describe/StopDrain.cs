using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Drains a stopping container from shared DNS names and the Docker API, if possible before the signal. Docker's state write announces a signal; its event says which.
/// </summary>
/// <param name="timers">Of the owning actor, which passes each <see cref="NoSignal"/> to <see cref="Undrain"/>.</param>
/// <param name="describeAgain">Called with a container that has survived, to restore its health.</param>
internal sealed class StopDrain(OwnEndpoints own, IActorRef mesh, ITimerScheduler timers, ITimeProvider clock, Action<string> describeAgain)
{
    /// <summary>How long to wait for a signal's event after Docker's state write; it usually takes about 100 ms.</summary>
    private static readonly TimeSpan s_signalTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_recheckDelay = TimeSpan.FromSeconds(1);

    /// <summary>When each container began to stop, on the monotonic clock.</summary>
    private readonly SortedDictionary<string, TimeSpan> _stopping = new(StringComparer.Ordinal);

    /// <summary>Containers that survived a signal. Docker's state writes for them are ignored until they restart.</summary>
    private readonly SortedSet<string> _survivors = new(StringComparer.Ordinal);

    /// <summary>The containers that have had a signal to stop, whether they are drained or not.</summary>
    private readonly SortedSet<string> _signalled = new(StringComparer.Ordinal);

    /// <summary>Those whose signal is one to stop only if a <c>docker stop</c> waits for them.</summary>
    private readonly SortedSet<string> _uncertain = new(StringComparer.Ordinal);

    public bool IsStopping(string id) => _stopping.ContainsKey(id);

    /// <summary>Docker is about to send a signal. That may turn out to be a reload, so only a container whose replicas can take over is drained this early.</summary>
    public void OnNoted(string id)
    {
        if (!IsStopping(id) && !_survivors.Contains(id) && EndpointsOf(id).Any(one => HasReplica(one.Network, one.Endpoint)))
        {
            Drain(id);
            timers.StartSingleTimer(id, new NoSignal(id), s_signalTimeout);
        }
    }

    /// <summary>Another signal than a stop signal may be a reload, or come from <c>docker stop --signal</c>.</summary>
    /// <param name="stopSignal">The container's own; null if it has not been inspected.</param>
    /// <returns>Whether that must be decided by <see cref="OnStops"/>.</returns>
    public bool OnSignal(string id, int signal, int? stopSignal)
    {
        if (RunHistory.IsStop(signal, stopSignal))
        {
            timers.Cancel(id);
            _uncertain.Remove(id);
            Drain(id);
            _signalled.Add(id);
            return false;
        }

        return !_signalled.Contains(id) && _uncertain.Add(id);
    }

    /// <param name="stops">How many stops the engine has under way. It does not say of which containers.</param>
    public void OnStops(string id, int stops)
    {
        if (!_uncertain.Contains(id))
        {
            return;
        }

        if (stops > _signalled.Count(other => other != id))
        {
            // Another container's stop may have been taken for this one's, until that ends.
            _signalled.Add(id);
            Drain(id);
            timers.StartSingleTimer(id, new StopsWanted(id), s_recheckDelay);
        }
        else
        {
            timers.Cancel(id);
            Undrain(id);
        }
    }

    /// <summary>Marks the container's endpoints as stopping, from the view: there is no time to inspect it.</summary>
    private void Drain(string id)
    {
        if (!EndpointsToDrain(id).Any() || !_stopping.TryAdd(id, clock.MonotonicClock))
        {
            return;
        }

        foreach (EndpointView endpoint in EndpointsToDrain(id))
        {
            EndpointRecord record = endpoint.Record;
            mesh.Tell(new DescribeEndpoint(endpoint.Id, record.Name, id, record.Aliases, EndpointHealth.Stopping)
            {
                IsNameGenerated = record.Kind == EndpointKind.Replica,
                IsJob = record.Kind == EndpointKind.Job,
                Ports = record.Ports,
                Allow = record.Allow,
                Ingress = record.Ingress,
                Labels = record.Labels,
            });
        }
    }

    public void Undrain(string id)
    {
        _survivors.Add(id);
        _signalled.Remove(id);
        _uncertain.Remove(id);
        if (_stopping.Remove(id))
        {
            describeAgain(id);
        }
    }

    public void UndrainSurvivors()
    {
        foreach (string id in _stopping.Where(one => clock.MonotonicClock - one.Value > RunHistory.StoppingMax).Select(one => one.Key).ToArray())
        {
            Undrain(id);
        }
    }

    public void Forget(string id)
    {
        timers.Cancel(id);
        _stopping.Remove(id);
        _survivors.Remove(id);
        _signalled.Remove(id);
        _uncertain.Remove(id);
    }

    public void ForgetAll()
    {
        foreach (string id in _stopping.Keys.Concat(_survivors).Concat(_signalled).Concat(_uncertain).ToArray())
        {
            Forget(id);
        }
    }

    private IEnumerable<(NetworkView Network, EndpointView Endpoint)> EndpointsOf(string containerId) => own.All.Where(one => one.Endpoint.Record.ContainerId == containerId);

    /// <summary>Most containers share no DNS name and have no labels for a proxy, so their removal is enough.</summary>
    private IEnumerable<EndpointView> EndpointsToDrain(string containerId) =>
        from one in EndpointsOf(containerId)
        where !one.Endpoint.Record.Labels.IsEmpty || HasReplica(one.Network, one.Endpoint)
        select one.Endpoint;

    private static bool HasReplica(NetworkView network, EndpointView one) => Replicas.Of(network, one).Any();

    /// <summary>No signal has followed Docker's state write.</summary>
    public sealed record NoSignal(string Id);

    /// <summary>The owning actor must ask the engine, and call <see cref="OnStops"/>.</summary>
    public sealed record StopsWanted(string Id);
}
