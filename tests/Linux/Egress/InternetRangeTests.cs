using MeshNet.Linux.Egress;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Tests.Egress;

/// <summary>Reads the rules' text, because no test may send a packet to these addresses.</summary>
public sealed class InternetRangeTests
{
    [Theory]
    [InlineData("168.63.129.15", "168.63.129.17")]
    [InlineData("203.0.113.6", "203.0.113.8")]
    public void The_internet_leaves_out_the_host_agent_and_the_advertised_address(string before, string after)
    {
        EgressSite site = EgressSite.Empty.WithAdvertised(IPAddress.Parse("203.0.113.7"));
        DestinationRules rules = new([new(EgressList.Parse("internet").Rules[0])], site, _ => "accept");

        Assert.Contains($"-{before} : accept, {after}-", rules.Lookup(TransitAddresses.V4), StringComparison.Ordinal);
    }
}
