using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;

namespace MeshNet.Node.Tests.Doctor;

public sealed class ExternalCheckTests
{
    [Theory]
    [InlineData("open", 1.5, null, null)]
    [InlineData("open", null, null, "ports-untested")]
    [InlineData("open", null, "connection refused", "external-address-unreachable")]
    [InlineData("translated", null, null, "external-address-unreachable")]
    public void An_external_address_passes_only_if_another_site_connects_to_it(
        string inbound, double? time, string? error, string? code)
    {
        NodeRow self = new("1", "hub", "alive", "203.0.113.7:7947", "203.0.113.7", "", 0, Self: true, Voter: true);
        TraceConnection attempt = new("7947/tcp", Allowed: true) { Milliseconds = time, Error = error };

        Diagnosis found = ExternalCheck.Evaluate("203.0.113.7", self with { Inbound = inbound }, [("home", attempt)]);

        Assert.Equal(code, found.Findings.SingleOrDefault()?.Code);
    }
}
