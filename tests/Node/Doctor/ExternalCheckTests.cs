using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;

namespace MeshNet.Node.Tests.Doctor;

public sealed class ExternalCheckTests
{
    [Theory]
    [InlineData("open", "direct", null)]
    [InlineData("open", "lan", "external-address-untested")]
    [InlineData("open", "none", "external-address-unreachable")]
    [InlineData("translated", "direct", "external-address-unreachable")]
    public void An_external_address_passes_only_if_another_site_reaches_it(string inbound, string path, string? code)
    {
        NodeRow self = new("1", "hub", "alive", "203.0.113.7:7947", "203.0.113.7", "", 0, Self: true, Voter: true);
        NodeRow other = self with { Id = "2", Name = "home", Self = false, Path = path, Tunnelled = true };

        Diagnosis found = ExternalCheck.Evaluate("203.0.113.7", [self with { Inbound = inbound }, other], []).Single();

        Assert.Equal(code, found.Findings.SingleOrDefault()?.Code);
    }
}
