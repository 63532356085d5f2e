using MeshNet.Actors.Docker.Mirror;
using MeshNet.Protocol;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>A network costs the engine's side the same, however many there are. Allocated bytes stand for work.</summary>
public sealed class ManyNetworksTests : EngineTestKit
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Mirroring_a_thousand_costs_hardly_more_for_each_than_mirroring_a_hundred(bool allAtOnce) =>
        Assert.InRange(BytesPerNetwork(1000, allAtOnce), 1, 2 * BytesPerNetwork(100, allAtOnce));

    [Fact]
    public void A_list_inspects_only_the_networks_that_containers_use()
    {
        foreach (char id in "abd")
        {
            Engine.Networks.Add(Mesh.Engine(Mesh.EngineId(id), $"{id}"));
            View = View.With(Mesh.Network(Mesh.Net(id), $"{id}")).Bound(Mesh.EngineId(id), Mesh.Net(id));
        }

        Engine.Containers.Add(Mesh.Container('c', "web", running: false) with { References = [new("b", "")] });
        Start();

        Assert.Equal("network b", Assert.Single(Engine.Calls, call => call.StartsWith("network ", StringComparison.Ordinal)));
    }

    private static long BytesPerNetwork(int count, bool allAtOnce)
    {
        NetworkMirror mirror = new(new WorkQueue(new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)), 8));
        NetworkView[] networks = [.. Enumerable.Range(0, count).Select(number => Mesh.Network(Mesh.Net(number), $"n{number}", $"10.{number / 256}.{number % 256}.0/24"))];
        MeshView view = allAtOnce ? networks.Aggregate(Mesh.Empty, Mesh.With) : Mesh.Empty;
        Queue<MirrorStep> steps = [];
        long before = GC.GetAllocatedBytesForCurrentThread();
        foreach (NetworkView network in networks)
        {
            mirror.Observe(view = view.With(network));
            mirror.Begin(TimeSpan.Zero).ToList().ForEach(steps.Enqueue);
            MirrorStep.Create create = Assert.IsType<MirrorStep.Create>(steps.Dequeue());
            mirror.Observe(view = view.Bound($"{create.Network}", create.Network));
            mirror.Created(create, $"{create.Network}");
            mirror.Report();
        }

        long bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal(count, mirror.Status().Count(line => line.EngineNetworkId.Length > 0));
        return bytes / count;
    }
}
