using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// Connects the containers again that were running when this host rejoined. Their addresses stay with its former id
/// (I1), and a new connection gives them new ones without stopping them (I17). The work queue's keys are the former
/// endpoints' ids. One step runs at a time, so that the plugin can tell which container requests an address.
/// </summary>
internal sealed class ReconnectActor : WorkQueueActor, IBlocks
{
    private static readonly TimeSpan s_fixedAddressPoll = TimeSpan.FromSeconds(2);

    private readonly IEngine _engine;
    private readonly IContainerProcesses _processes;
    private readonly IDurableStore _store;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ProblemReporter _reporter = new(Context.System);
    private readonly SortedDictionary<string, CutOffContainer> _cutOff = new(StringComparer.Ordinal);

    /// <summary>
    /// Docker forgets the settings at the disconnection, so they are kept until a connection succeeds.
    /// </summary>
    private readonly SortedDictionary<string, Connection> _begun = new(StringComparer.Ordinal);

    /// <summary>A listing that began before a step ended still has its endpoint.</summary>
    private readonly SortedSet<string> _done = new(StringComparer.Ordinal);

    /// <summary>The former id's row goes when that is removed, which is when the fixed addresses become free.</summary>
    private readonly bool _hadFormer;
    private CutOffListed? _listed;

    public ReconnectActor(IEngine engine, IContainerProcesses processes, IDurableStore store, DockerOptions options)
        : base(new(options.Again, runningMax: 1))
    {
        _engine = engine;
        _processes = processes;
        _store = store;
        _hadFormer = store.Read(Buckets.FormerSelf).Any();
        Receive<CutOffListed>(OnListed);
        Receive<Finished>(OnFinished);
    }

    protected override void PostStop() => _reporter.Clear();

    protected override void StartSteps()
    {
        foreach (string key in Queue.Due(Now).TakeWhile(_ => !Queue.IsFull))
        {
            Queue.Start(key);
            Begin(key, FormerSelf.Read(_store.Read, _listed!.Self));
        }
    }

    private void OnListed(CutOffListed listed)
    {
        if (!_hadFormer)
        {
            return;
        }

        _listed = listed;
        _cutOff.Clear();
        _done.IntersectWith(listed.Containers.Select(one => one.EndpointId));
        foreach (CutOffContainer container in listed.Containers.ExceptBy(_done, one => one.EndpointId))
        {
            _cutOff[container.EndpointId] = container;
            Queue.Add(container.EndpointId);
        }

        StartSteps();
    }

    private void Begin(string key, FormerSelf? former)
    {
        // A clone's containers would be refused for their names, and then be without a network.
        CutOffContainer? container = _begun.GetValueOrDefault(key)?.Container
            ?? (former is { IsClone: true } ? null : _cutOff.GetValueOrDefault(key));
        StoredContainer? stored = container is null ? null : ReadConfig(container.Id);
        ConfiguredNetwork? present = stored?.Networks.FirstOrDefault(one => one.Name == container!.Network);
        ConfiguredNetwork? settings = present ?? _begun.GetValueOrDefault(key)?.Settings;
        if (stored is null || settings is null || (present is not null && !stored.Running))
        {
            End(key);
        }
        else if (former is not null && IsFixed(settings))
        {
            Queue.Succeeded(key);
            Queue.AddAt(key, Now + s_fixedAddressPoll);
        }
        else
        {
            _begun[key] = new(container!, settings);
            Await(
                ReconnectAsync(container!.Id, settings, isConnected: present is not null),
                () => new Finished(key, Error: null),
                failure => new Finished(key, failure.Message));
        }
    }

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
        Connection connection = _begun[step.Key];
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
            _begun[step.Key] = connection with { HasFailed = true };
            Queue.Failed(step.Key, Now);
            Report();
        }

        StartSteps();
    }

    private void End(string key)
    {
        _begun.Remove(key);
        _cutOff.Remove(key);
        Queue.Succeeded(key);
        Report();
    }

    private void Report() => _reporter.Report(
        from one in _begun.Values
        where one.HasFailed
        select DroppedNetworks.ToProblem(one.Container.Name, one.Settings));

    private StoredContainer? ReadConfig(string id)
    {
        try
        {
            return _processes.ReadConfig(_listed!.EngineRoot, id);
        }
        catch (IOException failure)
        {
            const string What = "a container's configuration could not be read";
            Context.Parent.Tell(new Notice(DockerProblems.CheckFailed.Raise("", (What, failure.Message))));
            return null;
        }
    }

    private sealed record Connection(CutOffContainer Container, ConfiguredNetwork Settings, bool HasFailed = false);

    private sealed record Finished(string Key, string? Error);
}

/// <summary>The containers that a listing has found cut off.</summary>
internal sealed record CutOffListed(NodeId Self, string EngineRoot, ImmutableArray<CutOffContainer> Containers);
