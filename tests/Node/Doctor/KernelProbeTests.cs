using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Linux.Nftables;
using MeshNet.Node.Tests.Storage;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Tests.Doctor;

public sealed class KernelProbeTests
{
    [PrivilegedFact]
    public void This_machine_takes_every_table()
    {
        using TemporaryDirectory run = new();
        Diagnosis kernel = HostChecks.Kernel(KernelProbe.Run(run.Path, FeatureList.Kernel));
        int samples = FeatureList.Kernel.Count(declared => declared.Sample is not null);
        Assert.Empty(kernel.Findings);
        Assert.Contains($"{samples} nftables tables", kernel.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_table_that_is_refused_is_named_with_what_needs_it(bool isOptional)
    {
        KernelFeature feature = new("ip t", "nf_tables", "syntax error") { Table = new TableSample("DNS", "ip t", "", isOptional) };
        Finding finding = Assert.Single(HostChecks.Kernel([feature]).Findings);
        Assert.Contains("nftables refuses table ip t (syntax error), which is needed for DNS", finding.ToString(), StringComparison.Ordinal);
        Assert.Equal(isOptional, finding.IsHarmless);
    }
}
