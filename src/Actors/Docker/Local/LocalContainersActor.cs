using MeshNet.Actors.Dns;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Local;

/// <summary>Runs the <see cref="ContainerTracker"/>: it passes on what happens, and executes the steps.</summary>
public sealed class LocalContainersActor : TaskActor, IWithTimers, IBlocks
{
    private static readonly TimeSpan s_recheckDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly ISandboxReader _sandboxes;
    private readonly IContainerProcesses _processes;
    private readonly IActorRef _mesh;
    private readonly TrackerStore _store;
    private readonly ContainerTracker _tracker;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>The joins and holds that wait for the next pass. In a boot, one for each would take too long.</summary>
    private readonly List<(IActorRef Asker, string? HeldId)> _waiting = [];
    private IDisposable? _watch;

    public LocalContainersActor(
        ISandboxReader reader, ISandboxMemory saved, IContainerProcesses processes, IDurableStore store, IActorRef mesh)
    {
        _sandboxes = reader;
        _processes = processes;
        _mesh = mesh;
        _store = new(store, saved, new(Context.System), _log);
        _tracker = new(_store.Read());
        Receive<MeshView>(view => RefreshIf(_tracker.OnView(view)));
        Note<ContainerTable>(table => _tracker.OnTable(table, Now));
        Note<InspectedContainers>(_tracker.OnInspected);
        Note<RuntimeStarting>(starting => Execute(_tracker.OnRuntimeStarting(starting.Id), starting));
        Note<Found>(OnFound);
        Note<ContainerHeld>(held =>
        {
            _tracker.OnProcessHeld(held.Id, held.ProcessId);
            _waiting.Add((Sender, held.Id));
        });
        Note<ContainerJoining>(joining =>
        {
            Execute(_tracker.OnJoining(joining));
            _waiting.Add((Sender, null));
        });
        Receive<EngineEvent>(happened =>
        {
            Execute(_tracker.OnEvent(happened, Now));
            Coalesce(_tracker.PassAfter(happened));
        });
        Receive<KernelChanged>(_ =>
        {
            RefreshIf(_tracker.OnLinksChanged());
            RecheckSoon();
        });
        Receive<LocalContainersWanted>(_ => Publish(_tracker.Published));
        Receive<Pass>(Refresh);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static FeatureActor Feature(ISandboxReader reader, ISandboxMemory saved, IContainerProcesses processes)
    {
        FeatureActor feature = FeatureActor.Of(
            "containers",
            (setup, parts) => new LocalContainersActor(reader, saved, processes, setup.Adapters.Store, parts.Mesh));
        return feature with { IsJoinHook = true };
    }

    protected override void PreStart()
    {
        IActorRef self = Self;
        _watch = _sandboxes.WatchLinks(() => self.Tell(new KernelChanged(), ActorRefs.NoSender));
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<ContainerTable>(Self);
        Context.System.EventStream.Subscribe<InspectedContainers>(Self);
        Context.System.EventStream.Subscribe<EngineEvent>(Self);
        Context.System.EventStream.Subscribe<RuntimeStarting>(Self);
        Context.System.EventStream.Subscribe<LocalContainersWanted>(Self);
        Timers.StartPeriodicTimer(nameof(Pass.Periodic), Pass.Periodic, s_interval);
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _watch?.Dispose();
        _store.ClearProblem();
    }

    private static void Publish(LocalContainers? view)
    {
        if (view is not null)
        {
            Context.System.EventStream.Publish(view);
        }
    }

    /// <summary>Receives an input that a pass must follow.</summary>
    private void Note<T>(Action<T> input) => Receive<T>(message =>
    {
        input(message);
        Coalesce(Pass.Change);
    });

    private void RefreshIf(bool isDue)
    {
        if (isDue)
        {
            Coalesce(Pass.Change);
        }
    }

    private void RecheckSoon()
    {
        if (!Timers.IsTimerActive(nameof(Pass.Resync)))
        {
            Timers.StartSingleTimer(nameof(Pass.Resync), Pass.Resync, s_recheckDelay);
        }
    }

    private void OnFound(Found found)
    {
        if (found.Error is { } error)
        {
            _log.Warning("container {0}: its process cannot be found: {1}", found.ContainerId, error);
        }

        _tracker.OnProcessFound(found.ContainerId, found.ProcessId);
    }

    private void Refresh(Pass pass)
    {
        Execute(_tracker.Refresh(pass));
        _waiting.FindAll(IsAnswered).ForEach(one => one.Asker.Tell(Acknowledged.Instance));
        _waiting.RemoveAll(IsAnswered);

        bool IsAnswered((IActorRef Asker, string? HeldId) one) =>
            _tracker.Published is not null && (one.HeldId is null || !_tracker.KeepsHeld(one.HeldId));
    }

    private void Execute(IEnumerable<TrackerStep> steps, RuntimeStarting? start = null)
    {
        Lazy<string> root = new(_sandboxes.FindEngineRoot);
        foreach (TrackerStep step in steps)
        {
            try
            {
                Execute(step, root, start);
            }
            catch (IOException failure) when (step is TrackerStep.ReadFile or TrackerStep.ListFiles)
            {
                _log.Warning("Docker's files in {0} cannot be read: {1}", root.Value, failure.Message);
            }
            catch (IOException failure)
            {
                // Docker may be changing the links. If this lasts, the features that need them report it.
                _log.Debug("{0}: {1}", step, failure.Message);
            }
        }
    }

    private void Execute(TrackerStep step, Lazy<string> root, RuntimeStarting? start)
    {
        switch (step)
        {
            case TrackerStep.CheckProcess check:
                check.IsRunning = _processes.IsRunning(check.Id);
                break;
            case TrackerStep.FindProcess(string id):
                Await(
                    _processes.FindAsync(id, CancellationToken.None),
                    process => new Found(id, process, null),
                    failure => new Found(id, 0, failure.Message));
                break;
            case TrackerStep.HoldProcess(string id):
                ProcessSearch search = new(_processes, id);
                Context.ActorOf(PropsFactory.Create(() => new HoldRequestActor(search, start!)));
                break;
            case TrackerStep.ReadLinks reading:
                reading.Links = _sandboxes.FindLinks(reading.Path, reading.Endpoints);
                reading.HasFailed = false;
                break;
            case TrackerStep.ListLinks listing:
                listing.Indexes = [.. _sandboxes.ListLinks()];
                break;
            case TrackerStep.Identify anonymous:
                anonymous.ContainerId = _sandboxes.FindContainerId(anonymous.Path);
                break;
            case TrackerStep.ListFiles listing:
                listing.ContainerIds = _processes.ListConfigs(root.Value);
                break;
            case TrackerStep.ReadFile file:
                file.Config = _processes.ReadConfig(root.Value, file.ContainerId);
                file.HasFailed = false;
                break;
            case TrackerStep.TellMesh(IMeshRequest request):
                _mesh.Tell(request, ActorRefs.NoSender);
                break;
            case TrackerStep.Save(TrackerMemory memory):
                _store.Save(memory);
                break;
            case TrackerStep.Publish(LocalContainers view):
                Publish(view);
                break;
            case TrackerStep.Recheck:
                RecheckSoon();
                break;
        }
    }

    private sealed record Found(string ContainerId, int ProcessId, string? Error);
}
