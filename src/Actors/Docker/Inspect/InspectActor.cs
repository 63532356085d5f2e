using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Inspect;

/// <summary>
/// Keeps the details of the engine's running containers and its networks, and publishes them as
/// <see cref="InspectedContainers"/>. The work queue's keys are container ids, so a burst of events costs one
/// inspection.
/// </summary>
internal sealed class InspectActor : WorkQueueActor
{
    private const int AttemptsMax = 6;

    private readonly IEngine _engine;
    private InspectedContainers _known = InspectedContainers.None;

    /// <summary>The containers of the first listing that are still to be inspected; null without an engine.</summary>
    private SortedSet<string>? _awaited;

    public InspectActor(IEngine engine, DockerOptions options)
        : base(new(options.Again, options.ContainersMax))
    {
        _engine = engine;
        Receive<EngineListed>(listed => OnListed(listed.Listing));
        Receive<EngineAway>(_ =>
        {
            Queue.RemoveWaiting(_ => true);
            _awaited = null;
            Publish(_known with { IsStale = true });
        });
        Receive<EngineEvent>(OnEvent);
        Receive<InspectionWanted>(wanted => Want(wanted.ContainerId));
        Receive<Inspected>(OnInspected);
        Receive<NotInspected>(OnNotInspected);
        Receive<EngineNetwork>(found => Publish(_known with { Networks = _known.Networks.SetItem(found.Id, found) }));
        Receive<NetworkGone>(gone => Publish(_known with { Networks = _known.Networks.Remove(gone.Id) }));
        Receive<ListingWanted>(Context.Parent.Tell);
    }

    protected override void StartSteps()
    {
        foreach (string id in Queue.StartDue(Now))
        {
            Await(
                _engine.InspectContainerAsync(id, CancellationToken.None),
                details => new Inspected(id, details),
                failure => new NotInspected(id, failure.Message));
        }
    }

    private void OnListed(EngineListing listing)
    {
        string[] running = [.. listing.Containers.Where(one => one.Running).Select(one => one.Id)];
        SortedSet<string> wanted = new(_known.Running.Keys.Except(running), StringComparer.Ordinal);
        wanted.UnionWith(running.Where(id => listing.First || !_known.Running.ContainsKey(id)));
        _awaited ??= wanted;
        Publish(_known with
        {
            Engine = listing.Engine,
            Networks = listing.Networks.ToImmutableSortedDictionary(one => one.Id, one => one, StringComparer.Ordinal),
        });
        Array.ForEach([.. wanted], Queue.Add);
        StartSteps();
    }

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        bool mayRun = _known.Running.ContainsKey(id) || Queue.IsRunning(id);
        switch (happened.Kind)
        {
            case EngineEventKind.ContainerStarted or EngineEventKind.ContainerRenamed:
            case EngineEventKind.ContainerHealthChanged:
            case EngineEventKind.NetworkConnected when happened.Driver == EngineNames.Driver:
            case EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected when mayRun:
                Want(id);
                break;
            case EngineEventKind.ContainerDied:
                Publish(_known with { Running = _known.Running.Remove(id) });
                break;
            case EngineEventKind.NetworkCreated:
                Await(
                    _engine.InspectNetworkAsync(happened.NetworkId, CancellationToken.None),
                    network => (object?)network ?? new NetworkGone(happened.NetworkId),
                    _ => new ListingWanted());
                break;
            case EngineEventKind.NetworkDestroyed:
                Publish(_known with { Networks = _known.Networks.Remove(happened.NetworkId) });
                break;
        }
    }

    private void Want(string id)
    {
        Queue.Add(id);
        StartSteps();
    }

    private void OnInspected(Inspected step)
    {
        Queue.Succeeded(step.Id);
        _awaited?.Remove(step.Id);
        ImmutableSortedDictionary<string, EngineContainerDetails> others = _known.Running.Remove(step.Id);
        Publish(_known with { Running = step.Details is { Running: true } one ? others.Add(step.Id, one) : others });
        StartSteps();
    }

    /// <summary>A slow start holds the container's lock, so the inspection fails; its event triggers another.</summary>
    private void OnNotInspected(NotInspected step)
    {
        _awaited?.Remove(step.Id);
        Publish(_known);
        if (Queue.Failed(step.Id, Now) >= AttemptsMax)
        {
            Queue.Remove(step.Id);
            Context.Parent.Tell(new Notice(ContainerProblems.NotInspected.Raise(step.Id, (step.Id, step.Reason))));
        }

        StartSteps();
    }

    private void Publish(InspectedContainers known)
    {
        bool isComplete = _awaited is { Count: 0 };
        _known = known with { IsComplete = isComplete, IsStale = known.IsStale && !isComplete };
        Context.System.EventStream.Publish(_known);
    }

    private sealed record Inspected(string Id, EngineContainerDetails? Details);

    private sealed record NotInspected(string Id, string Reason);

    private sealed record NetworkGone(string Id);
}

/// <summary>To the inspector: a container's details may be stale, although no event has said so.</summary>
internal sealed record InspectionWanted(string ContainerId);
