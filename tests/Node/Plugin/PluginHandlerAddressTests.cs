using MeshNet.Docker.Plugin;

namespace MeshNet.Node.Tests.Plugin;

public sealed class PluginHandlerAddressTests : PluginHandlerTest
{
    [Fact]
    public async Task A_pool_names_the_gateway_that_all_hosts_share()
    {
        _calls.Answer(new PoolGranted("pool-1", Subnet, Subnet.Start + 1));
        RequestPoolResponse response = await _handler.RequestPoolAsync(
            new() { AddressSpace = "meshnet-local", Pool = "10.50.0.0/24", Options = new Dictionary<string, string> { ["a"] = "b" } }, None);

        Assert.Equal(("pool-1", "10.50.0.0/24"), (response.PoolId, response.Pool));
        Assert.Equal("10.50.0.1/24", response.Data["com.docker.network.gateway"]);
        RequestPool asked = Assert.IsType<RequestPool>(Assert.Single(_calls.Asked));
        Assert.Equal(("10.50.0.0/24", "", "b"), (asked.Pool, asked.SubPool, asked.Options["a"]));
    }

    [Fact]
    public async Task Beside_ipv4_an_ipv6_pool_is_its_subnet_and_needs_no_release()
    {
        Assert.True(Ipv6Subnet.TryParse("fd00:1::/64", out Ipv6Subnet subnet));
        _calls.Answer(new Ipv6PoolGranted(subnet), new Ipv6OffsetPool(""), new Ipv6AddressGranted(IPAddress.Parse("fd00:1::9")), new Ipv6OffsetPool(""));
        RequestPoolResponse pool = await _handler.RequestPoolAsync(new() { Pool = "", V6 = true }, None);
        Assert.Equal(("fd00:1::/64", "fd00:1::1/64"), (pool.Pool, pool.Data["com.docker.network.gateway"]));

        Assert.Equal("fd00:1::9/64", (await _handler.RequestAddressAsync(new() { PoolId = pool.PoolId }, None)).Address);
        Assert.Equal(new RequestIpv6Address(subnet, null), _calls.Asked[^1]);
        Dictionary<string, string> gateway = new() { ["RequestAddressType"] = "com.docker.network.gateway" };
        Assert.Equal("fd00:1::1/64", (await _handler.RequestAddressAsync(new() { PoolId = pool.PoolId, Options = gateway }, None)).Address);
        await _handler.ReleaseAddressAsync(new() { PoolId = pool.PoolId, Address = "fd00:1::9" }, None);
        await _handler.ReleasePoolAsync(new() { PoolId = pool.PoolId }, None);
        Assert.Equal(new GetIpv6OffsetPool(subnet), _calls.Asked[^1]);
    }

    [Fact]
    public async Task On_other_drivers_networks_what_a_machine_has_is_not_given_out()
    {
        Block lan = new(0x0A320000, 24);
        _machines["10.50.0.9"] = Mac;
        _calls.Answer(
            new AddressGranted(0x0A320009, lan) { IsIpamOnly = true }, new AddressGranted(0x0A32000A, lan) { IsIpamOnly = true }, Acknowledged.Instance,
            new AddressGranted(0x0A320009, lan) { IsIpamOnly = true }, Acknowledged.Instance);

        Assert.Equal("10.50.0.10/24", (await _handler.RequestAddressAsync(new() { PoolId = "lan" }, None)).Address);
        Assert.Equal(new ReleaseAddress("lan", 0x0A320009), _calls.Asked[^1]);
        PluginException refusal = await Assert.ThrowsAsync<PluginException>(
            () => _handler.RequestAddressAsync(new() { PoolId = "lan", Address = "10.50.0.9" }, None));
        Assert.Contains($"in use by a machine outside of Docker with the MAC {Mac}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(new ReleaseAddress("lan", 0x0A320009), _calls.Asked[^1]);
    }

    [Fact]
    public async Task Without_ipv4_an_address_is_that_of_a_place_and_released_with_it()
    {
        Assert.True(Ipv6Subnet.TryParse("fd00:1::/64", out Ipv6Subnet subnet));
        _calls.Answer(new Ipv6OffsetPool("places"), new AddressGranted(9, subnet.Offsets), new Ipv6OffsetPool("places"), Acknowledged.Instance);

        Assert.Equal("fd00:1::9/64", (await _handler.RequestAddressAsync(new() { PoolId = "fd00:1::/64", Address = "fd00:1::9" }, None)).Address);
        Assert.Equal(new RequestAddress("places", 9, ForGateway: false), _calls.Asked[^1]);
        await _handler.ReleaseAddressAsync(new() { PoolId = "fd00:1::/64", Address = "fd00:1::9/64" }, None);
        Assert.Equal(new ReleaseAddress("places", 9), _calls.Asked[^1]);
    }

    [Theory]
    [InlineData("", null, false)]
    [InlineData("10.50.0.9", 0x0A320009u, false)]
    [InlineData("10.50.0.1", 0x0A320001u, true)]
    public async Task An_address_is_asked_for_and_answered_with_its_prefix(string wanted, uint? expected, bool gateway)
    {
        _calls.Answer(new AddressGranted(0x0A320009, Subnet));
        Dictionary<string, string> options = gateway ? new() { ["RequestAddressType"] = "com.docker.network.gateway" } : [];
        RequestAddressResponse response = await _handler.RequestAddressAsync(new() { PoolId = "pool-1", Address = wanted, Options = options }, None);
        Assert.Equal("10.50.0.9/24", response.Address);
        Assert.Equal(new RequestAddress("pool-1", expected, gateway), Assert.Single(_calls.Asked));
    }

    [Fact]
    public async Task Releases_are_handed_on()
    {
        _calls.Answer(Acknowledged.Instance, Acknowledged.Instance);
        await _handler.ReleaseAddressAsync(new() { PoolId = "pool-1", Address = "10.50.0.9" }, None);
        await _handler.ReleasePoolAsync(new() { PoolId = "pool-1" }, None);
        Assert.Equal([new ReleaseAddress("pool-1", 0x0A320009), new ReleasePool("pool-1")], _calls.Asked);
    }
}
