using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

public sealed class OwnEndpointsTests
{
    private static readonly NetworkId Demo = Mesh.Net(1);

    private readonly OwnEndpoints _own = new();
    private MeshView _view = Mesh.Empty.With(Mesh.Network(Demo, "demo"));

    [Fact]
    public void Endpoints_of_this_host_come_change_and_go()
    {
        See(_view.WithEndpoint(Demo, new(1), "a", "web").WithEndpoint(Demo, new(2), "b", "db", Mesh.Other));
        Assert.Equal("web", Assert.Single(_own.All).Endpoint.Name);

        See(_view.WithEndpoint(Demo, new(1), "a", "www"));
        Assert.Equal("www", Assert.Single(_own.All).Endpoint.Name);

        See(_view.With(_view.Networks[Demo] with { Endpoints = _view.Networks[Demo].Endpoints.Remove(new(1)) }));
        Assert.Empty(_own.All);

        See(_view.WithEndpoint(Demo, new(3), "c", "web"));
        See(_view.Without(Demo));
        Assert.Empty(_own.All);
    }

    /// <summary>Bytes stand for work.</summary>
    [Fact]
    public void A_large_network_takes_hardly_more_than_a_small_one()
    {
        long small = BytesPerChange(1_000);
        long large = BytesPerChange(8_000);

        Assert.InRange(large, 1, 2 * small);
    }

    private long BytesPerChange(int others)
    {
        const int Changes = 100;
        for (int number = _view.Networks[Demo].Endpoints.Count; number < others; number++)
        {
            _view = _view.WithEndpoint(Demo, new((UInt128)number), "", "", Mesh.Other);
        }

        See(_view);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int change = 0; change < Changes; change++)
        {
            See(_view.WithEndpoint(Demo, new((UInt128)change), "", "", Mesh.Other));
            Assert.Empty(_own.All);
        }

        return (GC.GetAllocatedBytesForCurrentThread() - before) / Changes;
    }

    private void See(MeshView view)
    {
        _view = view;
        _own.Follow(view);
    }
}
