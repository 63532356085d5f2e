using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Local;
using MeshNet.Actors.Egress;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Tests.Dns;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Containers;

/// <summary>The tracker and the egress actor on a host whose Docker starts containers step by step.</summary>
public abstract class ModelHost : EngineTestKit
{
    private static readonly NetworkView s_open = Mesh.Network(Mesh.Net(7), "open");
    private static readonly NetworkView s_listed = Mesh.Network(Mesh.Net(8), "listed") with
    {
        Record = s_open.Record with { Name = "listed", Options = Mesh.Labels(("egress", "none")) },
    };

    private readonly SortedDictionary<EndpointId, (ModelContainer Owner, bool IsNamed)> _endpoints = [];
    private readonly Dictionary<EndpointId, bool> _isRestricted = [];

    /// <summary>A previous daemon may have closed these endpoints, which get their policy by an inspection.</summary>
    private EndpointId[] _inherited = [];
    private FakeSandboxMemory _files = new();
    private ImmutableArray<IActorRef> _hooks = [];
    private int _processes = 100;

    protected ModelHost()
    {
        Answers[typeof(AwaitEngineGateway)] = question => ((AwaitEngineGateway)question).Reply;
        Answers[typeof(DescribeEgress)] = _ => null;
        Answers[typeof(RestrictEndpoint)] = question =>
        {
            RestrictEndpoint request = (RestrictEndpoint)question;
            _isRestricted[request.Endpoint] = request.Allow is not null;
            return null;
        };
    }

    internal ModelKernel Kernel { get; } = new();

    internal List<ModelContainer> Containers { get; } = [];

    /// <summary>Docker's API answers, so that joins have labels.</summary>
    protected bool IsApiUp { get; set; }

    /// <summary>From Docker 28 on, a container's process exists before it joins a network.</summary>
    protected bool CreatesProcessFirst { get; set; }

    /// <summary>How many daemons have started.</summary>
    protected int Daemons { get; private set; }

    internal void Create(Random random)
    {
        NetworkView? network = random.GetItems([s_open, s_open, s_listed, null], 1)[0];
        bool isOnBridge = network is null || random.Next(3) == 0;
        ModelContainer container =
            new((char)('a' + Containers.Count), network, isOnBridge, random.Next(2) == 0, random.Next(3) == 0);
        Containers.Add(container);
        Engine.Configs[container.Id] = container.Config;
    }

    internal bool IsRestricted(ModelContainer container) =>
        _endpoints.Where(one => one.Value.Owner.Id == container.Id)
            .All(one => _isRestricted.GetValueOrDefault(one.Key));

    internal void PlanStart(ModelContainer container, bool losesEvent)
    {
        ModelSandbox sandbox = new(container.Id, ++_processes);
        EndpointId endpoint = new((UInt128)sandbox.ProcessId);
        Func<bool>[] process = [Step(() => CreateProcess(container, sandbox)), () => IsResumed(container)];
        Func<bool>[] join = container.Network is null ? [] : [.. JoinSteps(container, sandbox, endpoint)];
        Func<bool>[] steps =
        [
            Step(() => Engine.Hold($"process {container.Letter}")),
            .. CreatesProcessFirst ? [.. process, .. join] : (Func<bool>[])[.. join, .. process],
            Step(() => sandbox.IsMounted = true),
            Step(() => Kernel.AddLink(sandbox, container.IsOnBridge)),
            Step(() => container.RunsProgram = true),
            Step(() => ReportStart(container, losesEvent)),
        ];
        container.Sandbox = sandbox;
        container.WasUnseen = false;
        Array.ForEach(steps, container.Steps.Enqueue);
    }

    /// <summary>Ends a run at any of its steps. Docker deletes its endpoint afterwards, if a daemon is there.</summary>
    internal void Kill(ModelContainer container)
    {
        Engine.EndProcess(container.Id);
        Engine.Processes.Remove(container.Id);
        Engine.ReleaseIfHeld($"process {container.Letter}");
        Kernel.Delete(container.Sandbox!);
        container.Sandbox = null;
        container.RunsProgram = false;
        container.Steps.Clear();
        container.Steps.Enqueue(Step(() => DeleteEndpoints(container)));
    }

    /// <summary>What a listing and its inspections bring.</summary>
    protected void ListContainers()
    {
        foreach (EndpointId id in _endpoints.Keys.Where(id => _endpoints[id].Owner.RunsProgram).ToArray())
        {
            _endpoints[id] = _endpoints[id] with { IsNamed = true };
            _isRestricted[id] = _inherited.Contains(id) ? _endpoints[id].Owner.HasPolicy : _isRestricted[id];
        }

        PublishView();
        Sys.EventStream.Publish(ContainerTable.Empty.Listed(Containers.Select(one => one.Row), default));
        Sys.EventStream.Publish(InspectedContainers.None with { IsComplete = true });
    }

    /// <summary>Joins that are under way fail, and with them their containers' starts.</summary>
    protected void RestartDaemon(bool isBoot)
    {
        foreach (IActorRef actor in _hooks)
        {
            Do(() => Sys.Stop(actor));
        }

        foreach (ModelContainer container in Containers.Where(one => one.Sandbox is not null))
        {
            container.WasUnseen |= container.IsOnBridge && !container.RunsProgram;
            if (isBoot)
            {
                Kill(container);
            }
        }

        if (isBoot)
        {
            Kernel.Boot();
            _files = new();
            IsApiUp = false;
        }

        StartDaemon();
    }

    protected void StartDaemon()
    {
        Daemons++;
        Kernel.Gates = [];
        _inherited = [.. _endpoints.Keys];
        PublishView();
        MeshNodeParts parts = new(Actors.Mesh, ActorRefs.Nobody, ActorRefs.Nobody, RepairCounters.Of(Sys));
        parts = parts with { Features = parts.Features.Add(typeof(GatewayBridgeActor), Actors.Gateway) };
        _hooks =
        [
            Sys.ActorOf(PropsFactory.Create(() => new LocalContainersActor(Kernel, _files, Engine, Store, parts.Mesh))),
            Sys.ActorOf(PropsFactory.Create(() => new EgressActor(Kernel, new(EgressList.None, false), parts))),
        ];
        RunUntilIdle();
    }

    private static Func<bool> Step(Action action) => () =>
    {
        action();
        return true;
    };

    private IEnumerable<Func<bool>> JoinSteps(ModelContainer container, ModelSandbox sandbox, EndpointId endpoint)
    {
        ContainerJoining? joining = null;
        int daemon = 0;
        yield return Step(() =>
        {
            _endpoints[endpoint] = (container, IsApiUp);
            _isRestricted[endpoint] = IsApiUp && container.HasPolicy;
            daemon = Daemons;
            PublishView();
            joining = new(View, [endpoint], new(sandbox.Path, true, null), IsApiUp ? container.Labels : null, false);
        });
        foreach (int hook in Enumerable.Range(0, _hooks.Length))
        {
            TestProbe asker = CreateTestProbe();
            object? answer = null;
            asker.SetAutoPilot((_, reply) => answer = reply);
            yield return Step(() => _hooks[hook].Tell(joining, asker.Ref));
            yield return () =>
            {
                if (daemon != Daemons)
                {
                    Kill(container);
                    return false;
                }

                return answer is Acknowledged;
            };
        }
    }

    private void CreateProcess(ModelContainer container, ModelSandbox sandbox)
    {
        Kernel.Sandboxes.Add(sandbox);
        Engine.Processes[container.Id] = sandbox.ProcessId;
        Engine.ReleaseIfHeld($"process {container.Letter}");
        Sys.EventStream.Publish(new RuntimeStarting(container.Id, _hooks));
    }

    /// <summary>The runtime takes long enough for the daemon to see a start, and to hold its process.</summary>
    private bool IsResumed(ModelContainer container)
    {
        RunUntilIdle();
        return !Engine.StandStill.Contains(container.Id);
    }

    private void ReportStart(ModelContainer container, bool losesEvent)
    {
        if (IsApiUp && !losesEvent)
        {
            Sys.EventStream.Publish(new EngineEvent(EngineEventKind.ContainerStarted, "", "", container.Id, 1));
        }
    }

    private void DeleteEndpoints(ModelContainer container)
    {
        EndpointId[] own = [.. _endpoints.Keys.Where(id => _endpoints[id].Owner.Id == container.Id)];
        Array.ForEach(own, id => _endpoints.Remove(id));
        PublishView();
    }

    private void PublishView()
    {
        MeshView view = Mesh.Empty.With(s_open).With(s_listed);
        foreach ((EndpointId id, (ModelContainer owner, bool isNamed)) in _endpoints)
        {
            view = view.WithEndpoint(owner.Network!.Id, id, isNamed ? owner.Id : "", $"{owner.Letter}");
        }

        View = view with { Revision = View.Revision + 1 };
    }
}
