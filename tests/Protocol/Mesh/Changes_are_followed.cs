namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Now and then a node finds out how long one of its changes takes to reach everybody.</summary>
public sealed class Changes_are_followed
{
    private readonly StateMachineCluster _cluster = new(3);

    public Changes_are_followed()
    {
        _cluster.Pass(TimeSpan.FromSeconds(20));
        _cluster.Spread.Clear();
    }

    [Fact]
    public void Propagation_is_timed_until_the_last_host_has_the_change()
    {
        // Nobody has noticed yet that the third hears nothing.
        _cluster.Cut.Add((_cluster.Nodes[0], _cluster.Nodes[2]));
        _cluster.Cut.Add((_cluster.Nodes[1], _cluster.Nodes[2]));
        _cluster.MakeNetwork(0, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.DoesNotContain(_cluster.Spread, spread => spread.By == _cluster.Nodes[0]);

        _cluster.Cut.Clear();
        _cluster.Pass(TimeSpan.FromSeconds(3));

        TimeSpan after = Assert.Single(_cluster.Spread, spread => spread.By == _cluster.Nodes[0]).After;
        Assert.InRange(after, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(5));
    }

    [Fact]
    public void Who_is_off_is_not_waited_for()
    {
        _cluster.Stop(2);
        _cluster.Ask<NetworkBound>(0, new CreateNetwork("demo", "", Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions));

        Assert.Equal(TimeSpan.Zero, Assert.Single(_cluster.Spread, spread => spread.By == _cluster.Nodes[0]).After);
    }

    [Fact]
    public void Only_one_in_ten_seconds_is_followed()
    {
        for (int change = 0; change < 10; change++)
        {
            _cluster.MakeNetwork(0, $"demo{change}");
            _cluster.Pass(TimeSpan.FromSeconds(2));
        }

        Assert.Equal(2, _cluster.Spread.Count(spread => spread.By == _cluster.Nodes[0]));
    }
}
