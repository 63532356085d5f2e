using MeshNet.Node.Underlay;

namespace MeshNet.Node.Tests.Underlay;

/// <summary>Pings of an exact size, over the loopback device, which carries 65,536 bytes.</summary>
public sealed class UnfragmentedPingTests
{
    private const int DeviceBytes = 65_536;

    [RawSocketTheory]
    [InlineData("127.0.0.1", 576)]
    [InlineData("127.0.0.1", UnfragmentedPing.BytesMax)]
    [InlineData("::1", 576)]
    [InlineData("::1", UnfragmentedPing.BytesMax)]
    public async Task What_fits_is_answered(string address, int bytes) =>
        Assert.True(await UnfragmentedPing.PassesAsync(IPAddress.Parse(address), bytes, default));

    /// <summary>Only an IPv6 packet can be larger: its header is not counted in its length.</summary>
    [RawSocketTheory]
    [InlineData("::1", DeviceBytes + 1)]
    public async Task What_the_kernel_would_have_to_cut_does_not_pass(string address, int bytes) =>
        Assert.False(await UnfragmentedPing.PassesAsync(IPAddress.Parse(address), bytes, default));

    [RawSocketTheory]
    [InlineData("192.0.2.1")]
    [InlineData("2001:db8::1")]
    public async Task A_host_that_is_not_there_answers_nothing(string address) =>
        Assert.False(await UnfragmentedPing.PassesAsync(IPAddress.Parse(address), 1500, default));
}

/// <summary>Skipped without the right to open a raw socket, or without IPv6.</summary>
internal sealed class RawSocketTheoryAttribute : TheoryAttribute
{
    public RawSocketTheoryAttribute() => Skip = Environment.IsPrivilegedProcess && Socket.OSSupportsIPv6 ? null : "needs root and IPv6";
}
