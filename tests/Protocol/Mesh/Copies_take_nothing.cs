namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Host 1 is a clone of host 0 that was reset and has joined, so only its containers' ids tell.</summary>
public sealed class Copies_take_nothing
{
    private static readonly AttachContainer s_db = new("demo", new(7), "db", new string('d', 64), [], Address: null);

    private readonly StateMachineCluster _cluster = new(3);
    private readonly NetworkId _network;

    public Copies_take_nothing()
    {
        _network = _cluster.MakeNetwork(0, "demo");
        _cluster.Ask<EndpointBound>(0, s_db);
    }

    [Fact]
    public void A_labelled_copy_is_refused_with_the_host_and_the_remedies()
    {
        string reason = _cluster.Ask<Refused>(1, s_db).Reason;

        Assert.Contains("the same id is attached on host1", reason, StringComparison.Ordinal);
        Assert.Contains($"node rm {_cluster.Nodes[0].ToShortString()} --assert-off", reason, StringComparison.Ordinal);
        Assert.Equal(_cluster.Nodes[0], _cluster.Machine(2).View.Networks[_network].Endpoints[s_db.Endpoint].Owner);
    }

    [Fact]
    public void It_does_not_slip_in_while_the_original_restarts()
    {
        _cluster.Ask<Refused>(1, s_db);
        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(s_db.Endpoint));

        _cluster.Ask<Refused>(1, s_db);
        _cluster.Ask<EndpointBound>(0, s_db);
    }

    [Fact]
    public void It_is_attached_once_the_original_has_been_gone_for_long()
    {
        _cluster.Ask<Refused>(1, s_db);
        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(s_db.Endpoint));
        _cluster.Pass(TimeSpan.FromMinutes(5), step: TimeSpan.FromSeconds(5));

        _cluster.Ask<EndpointBound>(1, s_db);
    }

    [Theory]
    [InlineData('d', false)]
    [InlineData('e', true)]
    public void Only_another_container_takes_the_name_of_one_whose_host_seems_dead(char id, bool takesName)
    {
        Assert.IsType<EndpointBound>(_cluster.Run(1, _network, "demo", "with-a-block-of-addresses"));
        _cluster.Pass(TimeSpan.FromSeconds(5));
        _cluster.CutBetween([0], [1, 2]);
        _cluster.Machine(1).SetPeers([_cluster.Nodes[2]], _cluster.Now, dead: [_cluster.Nodes[0]]);
        string container = new(id, 64);
        _cluster.Ask<Acknowledged>(1, new ReconcileEngine([], [], [], TimeSpan.Zero) { Containers = [container] });

        object answer = _cluster.Ask(1, s_db with { Endpoint = new(8), ContainerId = container });

        Assert.Equal(takesName, answer is EndpointBound);
    }
}
