using static MeshNet.Protocol.Tests.Mesh.StateMachineCluster;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A user removes a network on one host and creates it again, as Compose does after a change, while another host uses it.</summary>
public sealed class Redefined_networks
{
    private const string Subnet = "172.30.0.0/24";

    private readonly StateMachineCluster _cluster = new(2);
    private readonly NetworkId _old;

    public Redefined_networks()
    {
        _old = _cluster.MakeNetwork(0, "demo", Subnet);
        _cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.IsType<EndpointBound>(_cluster.Run(0, _old, "demo", "db"));
        _cluster.Ask<Refused>(1, new UnbindNetwork("engine-1-demo"));
    }

    [Fact]
    public void No_container_starts_on_it_until_the_old_one_is_unused_and_then_it_replaces_that()
    {
        PoolGranted pool = Create("", isInternal: true);
        string conflict = _cluster.Ask<NetworkBound>(1, Name).Conflict!;
        Assert.StartsWith("network demo cannot be changed (internal: true instead of false) while its old definition is in use on ", conflict, StringComparison.Ordinal);
        Assert.Contains("'docker compose down'", conflict, StringComparison.Ordinal);

        _cluster.Stop(1);
        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(TimeSpan.FromSeconds(3));
        RequestAddress start = new(pool.PoolId, null, ForGateway: false);
        Assert.Equal(conflict, _cluster.Ask<Refused>(1, start).Reason);
        Assert.Equal(conflict, _cluster.Ask<Refused>(1, new AttachContainer("demo", new(9), "job", "container-job", [], null)).Reason);

        _cluster.Ask<Acknowledged>(1, new ReportNetworkUses(ImmutableSortedDictionary<NetworkId, NetworkUse>.Empty.Add(_old, NetworkUse.Of(["worker"]))));
        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(EndpointOf("db", 0)));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        long started = _cluster.Send(1, start);
        NetworkBound published = _cluster.Ask<NetworkBound>(1, Name);
        _cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.IsType<AddressGranted>(_cluster.Answer(started));
        Assert.Equal((true, NetworkTraits.AnySubnet), _cluster.Machine(0).View.Networks[published.Network].Record is var record ? (record.Internal, record.Traits) : default);
    }

    [Fact]
    public void A_start_succeeds_if_another_host_has_made_the_same_change_first()
    {
        PoolGranted pool = Create("", isInternal: false);
        _cluster.Ask<NetworkBound>(1, Name with { Labels = NoOptions.Add("tier", "new") });
        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(EndpointOf("db", 0)));
        _cluster.Pass(TimeSpan.FromSeconds(3));
        _cluster.Ask<Acknowledged>(0, new UnbindNetwork("engine-0-demo"));
        PoolGranted other = _cluster.Ask<PoolGranted>(0, new RequestPool("", "", NoOptions, V6: false));
        _cluster.Ask<NetworkBound>(0, new BindNetwork("first", other.Subnet, other.Gateway, false, NoOptions));
        _cluster.Ask<NetworkBound>(0, new NameNetwork("first", "demo", NoOptions.Add("tier", "new"), NetworkTraits.None));
        _cluster.Pass(TimeSpan.FromSeconds(1));

        AddressGranted granted = _cluster.Ask<AddressGranted>(1, new RequestAddress(pool.PoolId, null, false));
        Assert.Equal(_cluster.Machine(0).View.Bindings["first"], _cluster.Machine(1).View.Bindings["new"]);
        Assert.Equal(pool.Subnet, granted.Subnet);
    }

    [Fact]
    public void Another_subnet_is_a_difference()
    {
        Create("172.31.0.0/24", isInternal: false);
        Assert.Contains($"(subnet: 172.31.0.0/24 instead of {Subnet})", _cluster.Ask<NetworkBound>(1, Name).Conflict, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(Subnet)]
    public void The_same_definition_serves_the_old_networks_addresses_also_after_a_restart(string subnet)
    {
        PoolGranted pool = Create(subnet, isInternal: false);
        Assert.Equal(new NetworkBound(_old), _cluster.Ask<NetworkBound>(1, Name));
        _cluster.Stop(1);
        _cluster.Start(_cluster.Nodes[1]);
        _cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Equal(Subnet, $"{_cluster.Ask<AddressGranted>(1, new RequestAddress(pool.PoolId, null, false)).Subnet}");
    }

    [Fact]
    public void Another_name_cannot_have_the_old_subnet()
    {
        Create(Subnet, isInternal: false);
        Refused refused = _cluster.Ask<Refused>(1, Name with { Name = "other" });
        Assert.Contains("overlaps network demo", refused.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("auto", true)]
    [InlineData("other", false)]
    public void An_automatic_subnet_is_offered_again_and_replaced_if_the_name_is_another(string name, bool isKept)
    {
        NetworkId automatic = _cluster.MakeNetwork(0, "auto");
        Assert.IsType<EndpointBound>(_cluster.Run(0, automatic, "auto", "cache"));
        _cluster.Ask<Refused>(1, new UnbindNetwork("engine-1-auto"));
        PoolGranted pool = Create("", isInternal: false);
        Assert.Equal(_cluster.Machine(1).View.Networks[automatic].Record.Subnet, pool.Subnet);

        _cluster.Ask<NetworkBound>(1, Name with { Name = name });
        AddressGranted granted = _cluster.Ask<AddressGranted>(1, new RequestAddress(pool.PoolId, null, false));
        Assert.Equal(isKept, granted.Subnet == pool.Subnet);
        Assert.Empty(_cluster.Machine(0).View.Conflicts);
    }

    [Theory]
    [InlineData("172.30.0.0/16", "", "", "subnet: 172.30.0.0/16 instead of 172.30.0.0/24")]
    [InlineData(Subnet, "172.30.0.0/25", "", "ip-range: 172.30.0.0/25 instead of none")]
    [InlineData(Subnet, "", "1400", "option mtu: 1400 instead of none")]
    public void With_the_old_subnet_the_creation_succeeds_and_the_start_fails(string subnet, string range, string mtu, string difference)
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(1, new RequestPool(subnet, range, NoOptions, V6: false));
        ImmutableSortedDictionary<string, string> options = mtu.Length == 0 ? NoOptions : NoOptions.Add("mtu", mtu);
        _cluster.Ask<NetworkBound>(1, new BindNetwork("new", pool.Subnet, pool.Gateway, false, options));
        _cluster.Ask<NetworkBound>(1, Name);
        object answer = _cluster.Ask(1, new RequestAddress(pool.PoolId, null, ForGateway: false));
        Assert.Contains($"cannot be changed ({difference})", Assert.IsType<Refused>(answer).Reason, StringComparison.Ordinal);
    }

    private static NameNetwork Name => new("new", "demo", NoOptions, NetworkTraits.None);

    private PoolGranted Create(string subnet, bool isInternal, string engineId = "new")
    {
        PoolGranted pool = _cluster.Ask<PoolGranted>(1, new RequestPool(subnet, "", NoOptions, V6: false));
        _cluster.Ask<NetworkBound>(1, new BindNetwork(engineId, pool.Subnet, pool.Gateway, isInternal, NoOptions));
        return pool;
    }
}
