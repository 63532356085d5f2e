using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Underlay;
using MeshNet.Linux.Host;

namespace MeshNet.Node.Tests.Underlay;

public sealed class JoinedSubnetsTests
{
    [Theory]
    [InlineData("192.168.1.5", null, false, "[192.168.1.0/24]")]
    [InlineData("192.168.1.5", "192.168.1.9", true, "[192.168.1.0/24]")]
    [InlineData("192.168.1.5", "10.0.0.9", false, "[192.168.1.0/24]")]
    [InlineData("192.168.1.5", "10.0.0.9", true, "[]")]
    [InlineData("192.168.1.5", "192.0.2.9", false, "[]")]
    [InlineData("192.0.2.5", "192.0.2.9", false, "[]")]
    [InlineData("192.0.2.5", null, false, "[]")]
    public void Only_a_join_between_private_addresses_counts(
        string own, string? contact, bool hasExternal, string subnets)
    {
        IPAddress? at = contact is null ? null : IPAddress.Parse(contact);

        Assert.Equal(subnets, $"{JoinedSubnets.AtEntry(At(own), at, hasExternal)}");
    }

    [Theory]
    [InlineData("192.168.1.77", false, "hub.example.com", "[192.168.1.0/24]")]
    [InlineData("192.168.1.5", true, "192.168.1.9", "[192.168.1.0/24]")]
    [InlineData("192.168.1.5", true, "192.0.2.9", "[]")]
    [InlineData("10.7.0.5", false, "192.168.1.9", "[192.168.1.5/32]")]
    public void An_upgraded_host_recalls_its_subnet_and_keeps_it_when_it_moves(
        string now, bool isBehindNat, string contact, string subnets)
    {
        LastUnderlay last = new(IPAddress.Parse("192.168.1.5"), "eth0") { FollowsRoute = isBehindNat };
        last = last with { JoinedOver = JoinedSubnets.Recall(last, false, SeedName.ParseList(contact), false) };

        UnderlayLink upgraded = Resume(last, now);

        Assert.Equal(subnets, $"{upgraded.Describe("host").JoinedOver}");
        Assert.Equal(subnets, $"{Resume(upgraded.Last, "172.20.0.5").Describe("host").JoinedOver}");
    }

    private static HostAddress At(string address) => new(IPAddress.Parse(address), 24, "eth0", 1500);

    private static UnderlayLink Resume(LastUnderlay last, string address) =>
        UnderlayLink.Resume("", last, SettingsLoader.Load(null), new UnderlayChoice([At(address)], () => At(address)))!;
}
