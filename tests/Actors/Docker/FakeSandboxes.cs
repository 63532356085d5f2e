using MeshNet.Actors.Docker.Local;
using MeshNet.Actors.Tests.Dns;
using MeshNet.Actors.Tests.Support;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>A host with one container, as the publisher of the local containers reads it.</summary>
internal sealed class FakeSandboxes : ISandboxReader
{
    public static readonly ContainerLink Link = new(7, "veth7", IsIngress: false);

    public FakeSandboxMemory Memory { get; } = new();

    public FakeStore Store { get; } = new();

    public SandboxLinks Links { get; set; } = new([Link], [], HasForeignGateway: false);

    public int Readings { get; private set; }

    /// <summary>What the cgroup tells; null before the container has a process.</summary>
    public string? ContainerId { get; set; }

    public static ContainerJoining Joining(MeshView view, EndpointSandbox sandbox) =>
        new(view, [sandbox.Endpoint], sandbox.Place, Labels: null, UsesOwnGateway: false);

    public Props Publisher(FakeEngine engine, IActorRef mesh) =>
        PropsFactory.Create(() => new LocalContainersActor(this, Memory, engine, Store, mesh));

    public SandboxLinks? FindLinks(string sandboxPath, ImmutableArray<EndpointId> endpoints)
    {
        Readings++;
        return Links;
    }

    public IEnumerable<int> ListLinks() => Links.Links.Select(link => link.Index);

    public string? FindContainerId(string sandboxPath) => ContainerId;

    public string FindEngineRoot() => "/var/lib/docker";

    public IDisposable? WatchLinks(Action changed) => null;
}
