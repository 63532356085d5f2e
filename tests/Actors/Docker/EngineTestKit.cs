using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Health;
using MeshNet.Actors.Tests.Support;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>Docker's edges between a fake engine and, in the place of the mesh's actors, probes that agree to everything; in virtual time.</summary>
public abstract class EngineTestKit : ActorTestKit
{
    private MeshView _view = Mesh.Empty;

    protected EngineTestKit()
    {
        Actors = new(Peer("mesh"), Peer("driver"), Peer("names"), Peer("gateway"));
    }

    protected MeshActors Actors { get; set; }

    /// <summary>Everything that the four were asked, in order, except for the view.</summary>
    protected List<object> Asked { get; } = [];

    /// <summary>By the question's type: answers that differ from the ordinary ones; null for none at all.</summary>
    protected Dictionary<Type, Func<object, object?>> Answers { get; } = [];

    protected IActorRef Events { get; private set; } = ActorRefs.Nobody;

    internal FakeEngine Engine { get; } = new();

    internal FakeStore Store { get; } = new();

    protected MeshView View
    {
        get => _view;
        set
        {
            Publish(value);
            RunUntilIdle();
        }
    }

    protected ImmutableArray<string> Notices => [.. ProblemBoard.Of(Sys).Notices.Select(notice => $"{notice}")];

    protected DockerStatus Status
    {
        get
        {
            Events.Tell(new GetDockerStatus(), TestActor);
            return ExpectMsg<DockerStatus>();
        }
    }

    protected void Start(DockerOptions? options = null)
    {
        Events = Sys.ActorOf(PropsFactory.Create(() => new DockerActor(Engine, Engine, Store, Actors, options ?? new())), "docker");
        RunUntilIdle();
    }

    /// <summary>Changes the view without running the actors, as an answer must.</summary>
    protected void Publish(MeshView view)
    {
        _view = view;
        Sys.EventStream.Publish(view);
    }

    /// <summary>For the actors that read the tracker's view.</summary>
    protected void StartTracker() => Sys.ActorOf(new FakeSandboxes().Publisher(Engine, Actors.Mesh));

    protected T[] Questions<T>() => [.. Asked.OfType<T>()];

    protected IActorRef Peer(string name)
    {
        TestProbe probe = CreateTestProbe(name);
        probe.SetAutoPilot((sender, question) =>
        {
            if (question is not GetMeshView)
            {
                Asked.Add(question);
            }

            object? answer = Answers.TryGetValue(question.GetType(), out Func<object, object?>? other) ? other(question) : Ordinary(question);
            if (answer is not null)
            {
                sender.Tell(answer, probe.Ref);
            }
        });
        return probe.Ref;
    }

    private object Ordinary(object question) => question switch
    {
        GetMeshView => _view,
        GetGatewayStatus => new GatewayStatus(null, []),
        GetFormerContainers => new FormerContainers([]),
        NameNetwork or BindNetwork or AdoptNetwork or AdoptIpamOnlyNetwork => new NetworkBound(Mesh.Net(7)),
        AttachContainer attach => new EndpointBound(Mesh.Net(7), attach.Endpoint, 0x0A320002, MacAddress.Zero),
        JoinEndpoint join => new EndpointBound(Mesh.Net(7), join.Endpoint, 0x0A320002, MacAddress.Zero),
        AttachLink attach => new LinkReady(attach.Link.Endpoint, "mn1"),
        PrepareLink prepare => new LinkReady(prepare.Link.Endpoint, "mn1"),
        _ => Acknowledged.Instance,
    };
}
