using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Node.Tests.Dns;

/// <summary>Name tables of one network called demo.</summary>
internal static class TestTables
{
    public const string ContainerId = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    /// <summary>A table with a container "web" (alias "www") at the address, and further ones on five hosts under the alias "all".</summary>
    /// <param name="virtualIp">One for the name "web".</param>
    public static NameTable Demo(
        string address = "10.50.0.5", bool @internal = false, int others = 0, string? virtualIp = null, Ipv6Subnet? ipv6 = null,
        EndpointHealth health = EndpointHealth.None, ContainerDns? container = null)
    {
        Assert.True(Block.TryParse("10.50.0.0/16", out Block subnet));
        Assert.True(Ipv4.TryParse(address, out uint unit));
        NetworkRecord network = new(
            "demo", 1, subnet, subnet.Start + 1, 100, 0, @internal, FromPool: false,
            ImmutableSortedDictionary<string, string>.Empty, ImmutableSortedDictionary<string, string>.Empty)
        {
            Ipv6 = ipv6,
            Auxiliary = virtualIp is null
                ? ImmutableSortedDictionary<string, string>.Empty
                : ImmutableSortedDictionary<string, string>.Empty.Add("web", virtualIp),
        };
        NodeId owner = new(1);
        List<EndpointView> endpoints = [new(new EndpointId(1), owner, Record("web", unit, ContainerId, "www") with { Ports = [new("tcp", 80, 80)], Health = health })];
        for (uint i = 0; i < others; i++)
        {
            endpoints.Add(new(new EndpointId(2 + i), new NodeId(1 + (i % 5)), Record($"other{i}", subnet.Start + 256 + i, "", "all")));
        }

        NetworkView view = new(new NetworkId(1), network, owner, Closing: false, NameLoses: false,
            EndpointTable.Evaluate(endpoints));
        return new NameTable([new NetworkNames(view)], container: container);
    }

    private static EndpointRecord Record(string name, uint address, string containerId, string alias) => new(
        name, 1, address, MacAddress.LocallyAdministered(address), 1, address, containerId, [alias], EndpointHealth.None);
}
