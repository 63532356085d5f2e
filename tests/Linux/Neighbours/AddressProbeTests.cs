using MeshNet.Linux.Host;
using MeshNet.Linux.Links;

namespace MeshNet.Linux.Tests.Neighbours;

public sealed class AddressProbeTests
{
    [PrivilegedFact]
    public async Task Whoever_has_an_address_on_the_link_is_found_and_nobody_else()
    {
        using TestNamespace host = new("host");
        using TestNamespace machine = new("other");
        host.Netlink.Links.CreateVeth(new NewVeth { Name = "lan", Up = true, Peer = new VethPeer { Name = "lan", Namespace = machine.Namespace } });
        machine.Execute("ip", "link", "set", "lan", "up");
        machine.Execute("ip", "address", "add", "192.0.2.9/24", "dev", "lan");
        host.Execute("ip", "address", "add", "192.0.2.1/24", "dev", "lan");

        Assert.Equal(machine.Netlink.Links.Get("lan").Mac, await AddressProbe.FindAsync(host.Namespace, IPAddress.Parse("192.0.2.9"), CancellationToken.None));
        Assert.Null(await AddressProbe.FindAsync(host.Namespace, IPAddress.Parse("192.0.2.10"), CancellationToken.None));
        Assert.Null(await AddressProbe.FindAsync(host.Namespace, IPAddress.Parse("198.51.100.9"), CancellationToken.None));
    }
}
