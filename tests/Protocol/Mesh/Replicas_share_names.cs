namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Replicas_share_names
{
    private const string Name = "shop-web-1";

    private readonly StateMachineCluster _cluster = new(3);
    private UInt128 _endpoints;

    [Fact]
    public void Replicas_from_both_sides_of_a_partition_do_not_conflict()
    {
        NetworkId id = MakeNetwork();
        _cluster.CutBetween([0], [1, 2]);
        Assert.All([0, 1, 2], host => Assert.IsType<EndpointBound>(Start(host, Name, isGenerated: true)));
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(10));

        Assert.All([0, 1, 2], host =>
        {
            Assert.Equal(3, _cluster.Machine(host).View.Networks[id].Endpoints.Values.Count(endpoint => endpoint.Name == Name && !endpoint.NameLoses));
            Assert.Empty(_cluster.Machine(host).View.Conflicts);
        });
    }

    [Theory]
    [InlineData(false, true, 1, "rename the container on that host")]
    [InlineData(true, false, 1, "remove container_name from the Compose service")]
    [InlineData(true, true, 0, "Choose another name")]
    public void A_typed_name_is_unique_in_the_mesh_and_a_generated_one_on_its_host(
        bool isFirstGenerated, bool isSecondGenerated, int secondHost, string remedy)
    {
        MakeNetwork();
        Assert.IsType<EndpointBound>(Start(0, Name, isFirstGenerated));

        string holder = _cluster.Machine(0).View.Nodes[_cluster.Nodes[0]].Name;
        string reason = Assert.IsType<Refused>(Start(secondHost, Name, isSecondGenerated)).Reason;
        Assert.Contains($"already exists in network demo, on host {holder}. ", reason, StringComparison.Ordinal);
        Assert.Contains(remedy, reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_typed_name_and_replicas_from_a_partition_never_both_keep_the_name()
    {
        NetworkId id = MakeNetwork();
        _cluster.CutBetween([0], [1, 2]);
        Assert.All([0, 1, 2], host => Assert.IsType<EndpointBound>(Start(host, Name, isGenerated: host > 0)));
        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(10));

        EndpointView[] named = [.. _cluster.Machine(1).View.Networks[id].Endpoints.Values.Where(endpoint => endpoint.Name == Name)];
        bool hasTypedLost = named.Single(endpoint => endpoint.Record.Kind == EndpointKind.Container).NameLoses;
        Assert.Equal([!hasTypedLost, !hasTypedLost], named.Where(endpoint => endpoint.Record.Kind == EndpointKind.Replica).Select(endpoint => endpoint.NameLoses));
        Assert.NotEmpty(_cluster.Machine(2).View.Conflicts);
    }

    [Fact]
    public void With_shared_names_any_name_is_a_replicas()
    {
        MakeNetwork(StateMachineCluster.NoOptions.Add("names", "shared"));

        Assert.IsType<EndpointBound>(Start(0, "proxy", isGenerated: false));
        Assert.IsType<EndpointBound>(Start(1, "proxy", isGenerated: false));
        Assert.IsType<Refused>(Start(1, "PROXY", isGenerated: false));
        Assert.Empty(_cluster.Machine(2).View.Conflicts);
    }

    /// <summary>Every host gets a block of addresses, so that it can start containers in a partition.</summary>
    private NetworkId MakeNetwork(ImmutableSortedDictionary<string, string>? options = null)
    {
        CreateNetwork create = new("demo", "172.30.0.0/24", false, StateMachineCluster.NoOptions, options ?? StateMachineCluster.NoOptions);
        NetworkId id = _cluster.Ask<NetworkBound>(0, create).Network;
        _cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.All([0, 1, 2], host => Assert.IsType<EndpointBound>(Start(host, $"first{host}", isGenerated: false)));
        return id;
    }

    private object Start(int host, string name, bool isGenerated) =>
        _cluster.Ask(host, new AttachContainer("demo", new(++_endpoints), name, $"container{_endpoints}", [], null) { IsNameGenerated = isGenerated });
}
