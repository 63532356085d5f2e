using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Containers that are told to end: who asks for a name that they share gets others, if possible from a moment before the signal on. What
/// the engine notes before it sends one does not say which, its event does.
/// </summary>
internal sealed partial class DescribeActor
{
    private const int Kill = 9;
    private const int Terminate = 15;

    /// <summary>How long after its note a signal's event is awaited; it comes within some 100 ms.</summary>
    private static readonly TimeSpan s_signalPatience = TimeSpan.FromSeconds(5);

    /// <summary>A container that still runs after this time goes on in spite of the signal.</summary>
    private static readonly TimeSpan s_stoppingMax = TimeSpan.FromMinutes(5);

    /// <summary>Since when, by the monotonic clock.</summary>
    private readonly SortedDictionary<string, TimeSpan> _stopping = new(StringComparer.Ordinal);

    /// <summary>Containers that went on after a signal. The engine's notes about them say nothing new until they start again.</summary>
    private readonly SortedSet<string> _wentOn = new(StringComparer.Ordinal);
    private IDisposable? _signals;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private void WatchSignals(string engineRoot)
    {
        if (_signals is not null)
        {
            return;
        }

        IActorRef self = Self;
        IActorRef parent = Context.Parent;
        try
        {
            _signals = _processes.WatchSignals(engineRoot, id => self.Tell(new SignalNoted(id), ActorRefs.NoSender), Unwatched);
        }
        catch (IOException unwatched)
        {
            Unwatched(unwatched.Message);
        }

        void Unwatched(string reason) => parent.Tell(
            new Notice($"containers that are stopped leave the names that they share a moment after the signal, not before: {reason}"), self);
    }

    private void OnNoted(string id)
    {
        if (!_stopping.ContainsKey(id) && !_wentOn.Contains(id) && EndpointsSharingNames(id).Any())
        {
            Drain(id);
            Timers.StartSingleTimer(id, new NoSignal(id), s_signalPatience);
        }
    }

    /// <summary>Others than the two that end everything are also sent for other reasons, such as to have a configuration read again.</summary>
    private void OnSignal(string id, int signal)
    {
        Timers.Cancel(id);
        if (signal is Terminate or Kill)
        {
            Drain(id);
            return;
        }

        Await(
            _engine.InspectContainerAsync(id, CancellationToken.None),
            details => new SignalJudged(id, details?.StopSignal == signal),
            _ => new SignalJudged(id, IsEnd: false));
    }

    private void OnJudged(SignalJudged judged)
    {
        if (judged.IsEnd)
        {
            Drain(judged.Id);
        }
        else
        {
            TakeBack(judged.Id);
        }
    }

    /// <summary>There is no time to have the engine describe the container.</summary>
    private void Drain(string id)
    {
        if (!_stopping.TryAdd(id, Now))
        {
            return;
        }

        foreach (EndpointView endpoint in EndpointsSharingNames(id))
        {
            EndpointRecord record = endpoint.Record;
            _mesh.Mesh.Tell(new DescribeEndpoint(endpoint.Id, record.Name, id, record.Aliases, EndpointHealth.Stopping)
            {
                Ports = record.Ports,
                Allow = record.Allow,
                Ingress = record.Ingress,
            });
        }
    }

    private void TakeBack(string id)
    {
        _wentOn.Add(id);
        if (_stopping.Remove(id))
        {
            Want(id);
        }
    }

    private void TakeBackSurvivors()
    {
        foreach (string id in _stopping.Where(one => Now - one.Value > s_stoppingMax).Select(one => one.Key).ToArray())
        {
            TakeBack(id);
        }
    }

    private void ForgetSignal(string id)
    {
        Timers.Cancel(id);
        _stopping.Remove(id);
        _wentOn.Remove(id);
    }

    private void ForgetSignals()
    {
        foreach (string id in _stopping.Keys.Concat(_wentOn).ToArray())
        {
            ForgetSignal(id);
        }
    }

    /// <summary>Most containers share no name with another: their end alone is news.</summary>
    private IEnumerable<EndpointView> EndpointsSharingNames(string containerId) =>
        from own in _own.All
        where own.Endpoint.Record.ContainerId == containerId && SharesName(own.Network, own.Endpoint)
        select own.Endpoint;

    private static bool SharesName(NetworkView network, EndpointView one)
    {
        HashSet<string> names = new(NamesOf(one), NameComparer.Instance);
        return network.Endpoints.Values.Any(other => other.Id != one.Id && NamesOf(other).Any(names.Contains));
    }

    private static IEnumerable<string> NamesOf(EndpointView endpoint) =>
        endpoint.Record.Aliases.Append(endpoint.Name).Where(name => name.Length > 0);

    private sealed record SignalNoted(string Id);

    /// <param name="IsEnd">The signal is the one that ends this container.</param>
    private sealed record SignalJudged(string Id, bool IsEnd);

    private sealed record NoSignal(string Id);
}
