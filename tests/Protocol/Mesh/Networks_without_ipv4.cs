using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>On a network that carries only IPv6 each address has a place, and every place one owner, as addresses of IPv4 have.</summary>
public sealed class Networks_without_ipv4
{
    private readonly StateMachineCluster _cluster = new(2);

    [Fact]
    public void Docker_gets_addresses_of_the_subnet_on_every_host_and_none_twice()
    {
        NetworkId six = Make("six", "fd00:1::/64");
        _cluster.Ask<Acknowledged>(1, new ExpectMirror(six));
        _cluster.Ask<NetworkBound>(1, Binding("engine-1-six", "fd00:1::/64"));
        HashSet<string> given = [];
        for (int host = 0; host < 2; host++)
        {
            string places = _cluster.Ask<Ipv6OffsetPool>(host, new GetIpv6OffsetPool(Subnet("fd00:1::/64"))).PoolId;
            AddressGranted granted = _cluster.Ask<AddressGranted>(host, new RequestAddress(places, null, ForGateway: false));
            IPAddress address = Subnet("fd00:1::/64").Counterpart(granted.Address, granted.Subnet);
            EndpointBound bound = _cluster.Ask<EndpointBound>(
                host, new BindAddress($"engine-{host}-six", StateMachineCluster.EndpointOf("web", host), Address: null, Mac: null) { Ipv6 = address });

            Assert.Equal(($"{address}", $"{address}/64"), (bound.AddressText, bound.Ipv6));
            Assert.True(given.Add(bound.Ipv6));
        }
    }

    [Fact]
    public void A_label_gets_a_container_in_and_names_lead_to_its_ipv6_address_alone()
    {
        NetworkId six = _cluster.Ask<NetworkBound>(0, Creation("six", "fd00:1::/64")).Network;
        EndpointBound bound = _cluster.Ask<EndpointBound>(
            0, new AttachContainer("six", StateMachineCluster.EndpointOf("web", 0), "web", new string('c', 64), [], Address: 9, Mac: null));
        Assert.Equal("fd00:1::9", bound.AddressText);

        NameTable names = NameTable.Build(_cluster.Machine(0).View, [six]);
        Assert.Equal(NameAnswerKind.NoData, names.Find(new("web", DnsType.A, DnsClass.Internet)).Kind);
        Assert.Equal([9u], names.Find(new("web", DnsType.Aaaa, DnsClass.Internet)).Addresses.AsEnumerable());
        Assert.Equal([9u], names.Find(new("web", DnsType.Any, DnsClass.Internet)).Addresses.AsEnumerable());
    }

    [Fact]
    public void Two_of_them_do_not_overlap_unless_their_subnets_do()
    {
        Make("one", "fd00:1::/64");
        Make("two", "fd00:2::/64");
        Assert.IsType<EndpointBound>(_cluster.Ask<EndpointBound>(
            0, new AttachContainer("two", StateMachineCluster.EndpointOf("web", 0), "web", new string('c', 64), [], Address: null, Mac: null)));
        Assert.Contains("overlaps fd00:2::/64 of network two", _cluster.Ask<Refused>(0, Creation("three", "fd00:2::/80")).Reason, StringComparison.Ordinal);
        Assert.Contains("no room for containers", _cluster.Ask<Refused>(0, Creation("three", "fd00:3::/127")).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_small_subnet_has_as_many_places_as_addresses()
    {
        _cluster.Ask<NetworkBound>(0, Creation("small", "fd00:1::8/126"));
        static AttachContainer Container(string name) => new("small", StateMachineCluster.EndpointOf(name, 0), name, name.PadRight(64, 'c'), [], Address: null, Mac: null);

        Assert.Equal("fd00:1::a", _cluster.Ask<EndpointBound>(0, Container("web")).AddressText);
        Assert.Contains("network small (fd00:1::8/126) has no free address", _cluster.Ask<Refused>(0, Container("other")).Reason, StringComparison.Ordinal);
        AddressSpaceReport report = _cluster.Ask<AddressSpaceReport>(0, new GetAddressSpace("small"));
        Assert.Equal("fd00:1::9 gateway", Assert.Single(Assert.Single(report.Blocks).Reserved));
    }

    private NetworkId Make(string name, string subnet)
    {
        _cluster.Ask<NetworkBound>(0, Binding($"engine-0-{name}", subnet));
        return _cluster.Ask<NetworkBound>(0, new NameNetwork($"engine-0-{name}", name, StateMachineCluster.NoOptions, NetworkTraits.None)).Network;
    }

    private static BindNetwork Binding(string engineNetwork, string subnet) =>
        new(engineNetwork, Subnet: null, Gateway: 1, Internal: false, StateMachineCluster.NoOptions) { Ipv6 = subnet };

    private static CreateNetwork Creation(string name, string subnet) =>
        new(name, "", Internal: false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions) { Ipv6 = subnet, LeavesOutIpv4 = true };

    private static Ipv6Subnet Subnet(string text) => Ipv6Subnet.TryParse(text, out Ipv6Subnet subnet) ? subnet : throw new FormatException(text);
}
