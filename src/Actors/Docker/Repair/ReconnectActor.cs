using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// Connects the containers again that were running when this host rejoined. Their addresses stay with its former id
/// (I1), and a new connection gives them new ones without stopping them (I17). The work queue's keys are the former
/// endpoints' ids. One step runs at a time, so that the plugin can tell which container requests an address.
/// </summary>
internal sealed class ReconnectActor : WorkQueueActor, IBlocks
{
    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _reporter = new(Context.System);
    private readonly SortedDictionary<string, CutOffContainer> _cutOff = new(StringComparer.Ordinal);

    /// <summary>
    /// Docker forgets the settings at the disconnection, so they are stored from before that until a connection
    /// succeeds. The next daemon repeats both steps, because Docker may still be in the middle of either.
    /// </summary>
    private readonly ContainerRows<Reconnection> _begun;
    private readonly SortedSet<string> _failed = new(StringComparer.Ordinal);

    /// <summary>A listing that began before a step ended still has its endpoint.</summary>
    private readonly SortedSet<string> _done = new(StringComparer.Ordinal);
    private CutOffListed? _listed;

    public ReconnectActor(IEngine engine, IContainerProcesses processes, IDurableStore store, DockerOptions options)
        : base(new(options.Again, runningMax: 1))
    {
        _engine = engine;
        _processes = processes;
        _begun = new(store, Buckets.Reconnections, Reconnection.Decode, Reconnection.Encode);
        Receive<CutOffListed>(OnListed);
        Receive<Finished>(OnFinished);
    }

    protected override void PostStop() => _reporter.Clear();

    protected override void StartSteps()
    {
        foreach (string key in Queue.Due(Now).TakeWhile(_ => !Queue.IsFull))
        {
            Queue.Start(key);
            try
            {
                Begin(key);
            }
            catch (Exception failure) when (failure is IOException or StoreException)
            {
                Notify(failure);
                Queue.Failed(key, Now);
            }
        }
    }

    private void OnListed(CutOffListed listed)
    {
        _listed = listed;
        _cutOff.Clear();
        _done.IntersectWith(listed.Containers.Select(one => one.EndpointId));

        // A clone's containers would be refused for their names, and then be without a network.
        if (listed.View.Rejoin is RejoinStage.Pending or RejoinStage.Finished)
        {
            foreach (CutOffContainer container in listed.Containers.ExceptBy(_done, one => one.EndpointId))
            {
                _cutOff[container.EndpointId] = container;
            }
        }

        string[] wanted = [.. _cutOff.Keys.Union(_begun.ById.Keys).Where(key => !Queue.IsRunning(key))];
        Array.ForEach(wanted, Queue.Add);
        StartSteps();
    }

    private void Begin(string key)
    {
        Reconnection? begun = _begun.ById.GetValueOrDefault(key);
        CutOffContainer? container = begun?.Container ?? _cutOff.GetValueOrDefault(key);
        StoredContainer? stored = container is null ? null : _processes.ReadConfig(_listed!.EngineRoot, container.Id);
        ConfiguredNetwork? present = stored?.Networks.FirstOrDefault(one => one.Name == container!.Network);
        ConfiguredNetwork? settings = begun?.Settings ?? present;
        if (stored is null || settings is null || (present is not null && !stored.Running) || IsRemoved(settings))
        {
            End(key);
        }
        else if (begun is null && _listed!.View.Rejoin == RejoinStage.Pending && IsFixed(settings))
        {
            // Its address is taken, so it would be left without a network. Every listing brings it up again.
            Queue.Succeeded(key);
        }
        else
        {
            _begun.Put(key, new(container!, settings));
            _begun.Save();
            Await(
                ReconnectAsync(container!.Id, settings, isConnected: present is not null),
                () => new Finished(key, Error: null),
                failure => new Finished(key, failure.Message));
        }
    }

    private bool IsRemoved(ConfiguredNetwork network) =>
        _listed!.View is { IsSynced: true } view
        && view.Nodes.ContainsKey(view.Self)
        && view.Networks.Values.OpenByName(network.Name) is null;

    private static bool IsFixed(ConfiguredNetwork network) =>
        network.MacAddress.Length > 0 || network.ValuesOf("--ip").Any() || network.ValuesOf("--ip6").Any();

    private async Task ReconnectAsync(string id, ConfiguredNetwork network, bool isConnected)
    {
        if (isConnected)
        {
            await _engine.DisconnectAsync(network.Name, id, CancellationToken.None);
        }

        await _engine.ConnectAsync(id, network, CancellationToken.None);
    }

    private void OnFinished(Finished step)
    {
        Reconnection connection = _begun.ById[step.Key];
        (string name, string network) = (connection.Container.Name, connection.Container.Network);
        if (step.Error is null)
        {
            _log.Info("container {0} was connected to network {1} again, after this host's rejoin", name, network);
            _done.Add(step.Key);
            End(step.Key);
        }
        else
        {
            _log.Warning("container {0}: connecting it to network {1} again: {2}", name, network, step.Error);
            _failed.Add(step.Key);
            Queue.Failed(step.Key, Now);
            Report();
        }

        StartSteps();
    }

    private void End(string key)
    {
        _begun.KeepOnly(other => other != key);
        _failed.Remove(key);
        _cutOff.Remove(key);
        Queue.Succeeded(key);
        Report();
        try
        {
            _begun.Save();
        }
        catch (StoreException failure)
        {
            Notify(failure);
        }
    }

    private void Report() => _reporter.Report(
        from key in _failed
        let one = _begun.ById[key]
        select DroppedNetworks.ToProblem(one.Container.Name, one.Settings));

    private static void Notify(Exception failure)
    {
        const string What = "a container's network settings could not be read or saved";
        Context.Parent.Tell(new Notice(DockerProblems.CheckFailed.Raise("", (What, failure.Message))));
    }

    private sealed record Finished(string Key, string? Error);
}

/// <summary>The containers that a listing has found cut off.</summary>
internal sealed record CutOffListed(MeshView View, string EngineRoot, ImmutableArray<CutOffContainer> Containers);
