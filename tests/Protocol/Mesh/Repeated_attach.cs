namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Repeated_attach
{
    private readonly StateMachineCluster _cluster = new(2);

    [Fact]
    public void Two_requests_that_wait_for_a_block_get_one_address_and_lose_none()
    {
        CreateNetwork create =
            new("demo", "172.30.0.0/29", false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions);
        _cluster.Ask<NetworkBound>(0, create);
        _cluster.Pass(TimeSpan.FromSeconds(2));
        _cluster.Cut.Add((_cluster.Nodes[1], _cluster.Nodes[0]));
        long[] requests = [_cluster.Send(1, Attach(1)), _cluster.Send(1, Attach(1))];
        Assert.All(requests, request => Assert.Null(_cluster.Answer(request)));

        _cluster.Cut.Clear();
        _cluster.Pass(TimeSpan.FromSeconds(5));

        Assert.Single(requests.Select(one => Assert.IsType<EndpointBound>(_cluster.Answer(one)).Address).Distinct());
        foreach (uint number in new uint[] { 2, 3, 4, 5 })
        {
            _cluster.Ask<EndpointBound>(1, Attach(number));
        }
    }

    private static AttachContainer Attach(uint number) =>
        new("demo", new(number), $"web{number}", $"container{number}", [], null);
}
