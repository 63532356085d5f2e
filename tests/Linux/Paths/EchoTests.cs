using System.Net.Sockets;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Paths;

namespace MeshNet.Linux.Tests.Paths;

/// <summary>Pings of an exact size, in a namespace whose only link is a loopback device of 1,500 bytes.</summary>
public sealed class EchoTests
{
    [RawSocketTheory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task A_ping_that_fits_the_link_is_answered_and_a_larger_one_is_not_fragmented(string address)
    {
        using NetworkNamespace inside = Isolated();

        TimeSpan?[] replies = await new Echo(inside) { Timeout = TimeSpan.FromSeconds(30) }.SendAsync(IPAddress.Parse(address), [0, 1501, 576, 1500], default);

        Assert.Equal([true, false, true, true], replies.Select(reply => reply is not null));
    }

    [RawSocketTheory]
    [InlineData("192.0.2.1")]
    [InlineData("2001:db8::1")]
    public async Task A_ping_to_an_address_without_a_route_is_not_answered(string address)
    {
        using NetworkNamespace inside = Isolated();

        Assert.Null(await new Echo(inside).TryAsync(IPAddress.Parse(address), 1500, default));
    }

    private static NetworkNamespace Isolated()
    {
        NetworkNamespace inside = NamespaceFile.CreateUnmounted();
        using RoutingNetlink netlink = RoutingNetlink.Open(inside);
        netlink.Links.Set(netlink.Links.Get("lo").Index, new() { Up = true, Mtu = 1500 });
        return inside;
    }
}

/// <summary>Skipped without the right to open a raw socket, or without IPv6.</summary>
internal sealed class RawSocketTheoryAttribute : TheoryAttribute
{
    public RawSocketTheoryAttribute() => Skip = Environment.IsPrivilegedProcess && Socket.OSSupportsIPv6 ? null : "needs root and IPv6";
}
