using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker.Revive;

/// <summary>
/// Gives a container back the network that Docker 29 has dropped at a failed start, and reports one that runs without
/// it (ADR 130). The settings are stored, because the daemon's own end can be what fails the start.
/// </summary>
internal sealed class LostNetworksActor : WorkQueueActor, IBlocks
{
    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _revive;
    private readonly ContainerRows<SavedNetworks> _saved;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly SortedDictionary<string, ExpectedNetworks> _expected = new(StringComparer.Ordinal);

    /// <summary>The names of starting containers that are not in the table yet.</summary>
    private readonly SortedSet<string> _connecting = new(StringComparer.Ordinal);
    private ContainerTable _containers = ContainerTable.Empty;

    /// <summary>Docker's data root; null while the engine is away, or is one that drops no networks.</summary>
    private string? _root;

    public LostNetworksActor(
        IEngine engine, IContainerProcesses processes, IDurableStore store, IActorRef revive, DockerOptions options)
        : base(new(options.Again))
    {
        _engine = engine;
        _processes = processes;
        _revive = revive;
        _saved = new(store, Buckets.ContainerNetworks, SavedNetworks.Decode, SavedNetworks.Encode);
        Receive<EngineListed>(OnListed);
        Receive<EngineAway>(_ => { _root = null; });
        Receive<EngineEvent>(OnEvent);
        Receive<ContainerTable>(OnContainers);
        Receive<ContainerConnecting>(connecting =>
        {
            _connecting.Add(connecting.Name);
            OnContainers(_containers);
        });
        Receive<StepEnded>(OnStepEnded);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<ContainerTable>(Self);
        Context.System.EventStream.Subscribe<ContainerConnecting>(Self);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    protected override void StartSteps()
    {
        Queue.RemoveWaiting(id => _root is null || !_expected.ContainsKey(id));
        foreach (string id in Queue.StartDue(Now))
        {
            ConfiguredNetwork[]? atRisk = _expected[id].AtRisk;
            Await(
                RestoreAsync(id, _expected[id].Restorable),
                () => new StepEnded(id, atRisk, Failure: null),
                failure => new StepEnded(id, atRisk, failure));
        }
    }

    /// <summary>The inspection waits for the end of a start.</summary>
    private async Task RestoreAsync(string id, ValueArray<ConfiguredNetwork> lost)
    {
        foreach (ConfiguredNetwork network in lost)
        {
            await _engine.ConnectAsync(id, network, CancellationToken.None);
            string container = EndpointRecord.ShortId(id);
            _log.Info("container {0} has network {1} again, which Docker had dropped", container, network.Name);
        }

        await _engine.InspectContainerAsync(id, CancellationToken.None);
    }

    private void OnListed(EngineListed listed)
    {
        EngineListing listing = listed.Listing;
        _root = listing.Engine.HasFaultsOf29 ? listing.Engine.RootDirectory : null;
        _saved.KeepOnly(id => _root is not null && listed.Containers.MayHave(id));
        IEnumerable<EngineContainer> known = listing.Containers.Where(one => _saved.ById.ContainsKey(one.Id));
        foreach (EngineContainer row in _root is null ? [] : listing.MeshContainers.UnionBy(known, one => one.Id))
        {
            IEnumerable<string> names = row.References.Select(reference => reference.NetworkName);
            if (!_expected.TryGetValue(row.Id, out ExpectedNetworks? expected))
            {
                Adopt(row, listing);
            }
            else if (!expected.Lost.IsEmpty || !expected.All.Select(network => network.Name).SequenceEqual(names))
            {
                Compare(row.Id);
            }
        }

        OnContainers(listed.Containers);
        _connecting.Clear();
        Publish();
    }

    /// <summary>Checks a container that may have been started, and have failed, while no daemon ran.</summary>
    private void Adopt(EngineContainer row, EngineListing listing)
    {
        bool isSaved = _saved.ById.TryGetValue(row.Id, out SavedNetworks? saved);
        if (saved is null)
        {
            // The network mode is all that Docker keeps of a dropped network.
            IEnumerable<EngineNetwork> first = listing.Ours.Where(one => row.NetworkMode == one.Name);
            saved = new([.. first.Select(one => new ConfiguredNetwork(one.Name, []) { IsIncomplete = true })]);
        }

        bool isSuspect = row.Running && (isSaved || row.References.IsEmpty);
        _expected[row.Id] = new(saved) { AtRisk = isSuspect ? [.. saved.Networks] : null };
        Compare(row.Id);
        _expected[row.Id].AtRisk = null;
    }

    private void OnEvent(EngineEvent happened)
    {
        string id = happened.ContainerId;
        bool mayDiffer = happened.Kind is EngineEventKind.NetworkConnected or EngineEventKind.NetworkDisconnected
            or EngineEventKind.ContainerStarted or EngineEventKind.ContainerRenamed;
        if (happened.Kind == EngineEventKind.ContainerDestroyed && _expected.ContainsKey(id))
        {
            _saved.KeepOnly(other => other != id);
            Publish();
        }
        else if (mayDiffer && _expected.ContainsKey(id))
        {
            Queue.Add(id);
            StartSteps();
        }
    }

    private void OnContainers(ContainerTable containers)
    {
        _containers = containers;
        if (_root is null || _connecting.Count == 0)
        {
            _connecting.Clear();
            return;
        }

        foreach (string id in containers.ById.Values.Where(one => _connecting.Remove(one.Name)).Select(one => one.Id))
        {
            _expected.TryAdd(id, new(_saved.ById.GetValueOrDefault(id, new([]))));
            if (Compare(id) is { Running: false } starting)
            {
                _expected[id].AtRisk = [.. starting.Networks];
            }

            Queue.Add(id);
        }

        Publish();
    }

    private void OnStepEnded(StepEnded step)
    {
        if (step.Failure is { } failure and not EngineException { Fault: EngineFault.TimedOut })
        {
            Queue.Failed(step.Id, Now);
            _log.Warning(
                "container {0}: restoring its networks: {1}", EndpointRecord.ShortId(step.Id), failure.Message);
            return;
        }

        Queue.Succeeded(step.Id);
        if (step.Failure is not null)
        {
            // The start is slow. A pause could miss its end, and the user's next command.
            Queue.Add(step.Id);
        }
        else if (_root is not null && _expected.TryGetValue(step.Id, out ExpectedNetworks? expected))
        {
            Compare(step.Id);

            // Another start may have begun meanwhile.
            expected.AtRisk = expected.AtRisk == step.AtRisk ? null : expected.AtRisk;
        }

        Publish();
    }

    private StoredContainer? Compare(string id)
    {
        try
        {
            StoredContainer? container = _processes.ReadConfig(_root!, id);
            if (container is not null)
            {
                ExpectedNetworks expected = _expected[id];
                ValueArray<ConfiguredNetwork> before = expected.Restorable;
                expected.Compare(container);
                _saved.Put(id, expected.ToSaved());
                if (!expected.Restorable.IsEmpty)
                {
                    // A connect that had no effect must not be repeated in a tight loop.
                    Queue.AddAt(id, expected.Restorable == before ? Now + TimeSpan.FromSeconds(1) : Now);
                }
            }

            return container;
        }
        catch (IOException failure)
        {
            Notify("a container's networks could not be read", failure);
            return null;
        }
    }

    private void Publish()
    {
        Array.ForEach([.. _expected.Keys.Except(_saved.ById.Keys)], id => _expected.Remove(id));
        foreach ((string id, ExpectedNetworks expected) in _expected)
        {
            _saved.Put(id, expected.ToSaved());
        }

        StartSteps();
        _revive.Tell(new RequiredNetworks(_saved.ById));
        _problems.Report(_expected.Values.SelectMany(one => one.Lost, (one, network) => ToProblem(one.Name, network)));
        try
        {
            _saved.Save();
        }
        catch (StoreException failure)
        {
            Notify("the containers' networks could not be saved", failure);
        }
    }

    private static Problem ToProblem(string container, ConfiguredNetwork network)
    {
        string[] arguments = [.. network.Options, network.Name, container];
        string command = ShellCommand.Of($"docker network connect {arguments}");
        string subject = $"{container} {network.Name}";
        return network.IsIncomplete
            ? DockerProblems.NetworkSettingsLost.Raise(subject, (container, network: network.Name))
            : DockerProblems.NetworkLost.Raise(subject, (container, network: network.Name, command));
    }

    private static void Notify(string what, Exception failure) =>
        Context.Parent.Tell(new Notice(DockerProblems.CheckFailed.Raise("", (what, error: failure.Message))));

    private sealed record StepEnded(string Id, ConfiguredNetwork[]? AtRisk, Exception? Failure);
}
