using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Ports;

namespace MeshNet.Protocol.Tests.Ports;

public sealed class PortTableTests
{
    private static readonly IngressTarget s_shop = new(IPAddress.Parse("172.18.0.2"), 50, 1, IsHere: true);

    private static readonly PortTable s_ingress = PortTable.Empty.WithIngress(
        [new("udp", 50, [s_shop]) { Further = 9, Entries = [new(null, IsOfEdge: false, [s_shop])] }], []);

    private static readonly GatewayLease s_admin =
        new(new(1), "admin", 2, new InterfaceLease(1, 1), [new("udp", IPAddress.Any, 53, 53)]);

    private static readonly PortTable s_both = s_ingress.WithPublished(
        GatewayPlan.Empty with { Leases = GatewayPlan.Empty.Leases.Add(s_admin.Endpoint, s_admin) });

    [Theory]
    [InlineData("240.0.0.1", 53, PortUse.Forwarded, false)]
    [InlineData("fd6d:6573:686e::f000:1", 53, PortUse.Forwarded, false)]
    [InlineData("192.0.2.1", 53, PortUse.Published, true)]
    [InlineData("2001:db8::1", 53, PortUse.Ingress, false)]
    [InlineData("192.0.2.1", 54, PortUse.Ingress, false)]
    [InlineData("192.0.2.1", 60, null, false)]
    public void A_published_port_takes_only_its_own_flows(string address, ushort port, PortUse? use, bool isStale)
    {
        Assert.Equal(use, s_both.OwnerOf("udp", IPAddress.Parse(address), port)?.Use);
        Assert.Equal(isStale, s_both.IsStale(s_ingress, "udp", IPAddress.Parse(address), port, s_shop.Address));
    }
}
