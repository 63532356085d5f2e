namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Labels_replicate
{
    private static readonly EndpointId Web = StateMachineCluster.EndpointOf("web", 0);

    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _network;

    public Labels_replicate()
    {
        _network = _cluster.MakeNetwork(0, "demo");
        _cluster.Run(0, _network, "demo", "web");
    }

    [Fact]
    public void Through_a_third_host_and_over_restarts()
    {
        _cluster.CutBetween([0], [2]);
        Describe(StateMachineCluster.NoOptions.Add("traefik.rule", new string('x', 16_000)));
        _cluster.Pass(TimeSpan.FromSeconds(10));
        _cluster.Nodes.ToList().ForEach(_cluster.Start);

        Assert.All([0, 1, 2], host => Assert.Equal(16_000, SeenBy(host).Record.Labels.Decode()["traefik.rule"].Length));
    }

    /// <summary>An earlier version reads up to the last field that it knows.</summary>
    [Fact]
    public void Behind_a_record_that_is_the_same_as_without_them()
    {
        Describe(StateMachineCluster.NoOptions);
        byte[] plain = SeenBy(0).Encoded;
        Describe(StateMachineCluster.NoOptions.Add("a", "b"));

        Assert.Equal([.. plain, 5, 1, 1, (byte)'a', 1, (byte)'b'], SeenBy(0).Encoded);
    }

    private void Describe(ImmutableSortedDictionary<string, string> labels) =>
        _cluster.Ask<Acknowledged>(0, new DescribeEndpoint(Web, "web", new string('c', 64), [], EndpointHealth.None) { Labels = ContainerLabels.Of(labels) });

    private EndpointView SeenBy(int host) => _cluster.Machine(host).View.Networks[_network].Endpoints[Web];
}
