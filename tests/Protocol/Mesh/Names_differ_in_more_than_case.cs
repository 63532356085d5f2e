namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Names that differ only in case are one name (R16): DNS cannot tell them apart.</summary>
public sealed class Names_differ_in_more_than_case
{
    private readonly StateMachineCluster _cluster = new(4);

    [Fact]
    public void A_second_network_of_another_spelling_is_refused_and_told_the_first()
    {
        _cluster.MakeNetwork(0, "Demo");
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Refused refused = _cluster.Ask<Refused>(
            1, new CreateNetwork("dEMO", "", false, ImmutableSortedDictionary<string, string>.Empty, ImmutableSortedDictionary<string, string>.Empty));
        Assert.Contains("already exists in the mesh (as Demo", refused.Reason);
        _cluster.Ask<Acknowledged>(1, new CloseNetwork("DEMO"));
    }

    [Fact]
    public void Of_two_that_were_made_in_a_partition_one_loses()
    {
        _cluster.CutBetween([0, 1], [2, 3]);
        NetworkId here = _cluster.MakeNetwork(0, "Demo");
        NetworkId there = _cluster.MakeNetwork(2, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(2));
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(10));

        for (int i = 0; i < _cluster.Nodes.Count; i++)
        {
            ImmutableSortedDictionary<NetworkId, NetworkView> networks = _cluster.Machine(i).View.Networks;
            Assert.NotEqual(networks[here].NameLoses, networks[there].NameLoses);
        }
    }

    [Fact]
    public void A_container_of_another_spelling_is_refused_on_any_host_and_loses_after_a_partition()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        _cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "web"));
        Assert.IsType<EndpointBound>(_cluster.Run(2, id, "demo", "other"));
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Refused refused = Assert.IsType<Refused>(_cluster.Run(2, id, "demo", "WEB"));
        Assert.Contains("endpoint with name WEB already exists in network demo, as web", refused.Reason);

        _cluster.CutBetween([0, 1], [2, 3]);
        Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", "Db"));
        Assert.IsType<EndpointBound>(_cluster.Run(2, id, "demo", "dB"));
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(10));

        EndpointView[] both = [.. _cluster.Machine(1).View.Networks[id].Endpoints.Values.Where(endpoint => endpoint.Record.Name is "Db" or "dB")];
        Assert.Equal(2, both.Length);
        Assert.NotEqual(both[0].NameLoses, both[1].NameLoses);
        Assert.Single(_cluster.Machine(3).View.Conflicts, conflict => conflict.Message.Contains("cannot be reached by its name", StringComparison.Ordinal));
    }
}
