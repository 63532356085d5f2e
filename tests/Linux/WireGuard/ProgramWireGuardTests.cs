using MeshNet.Linux.Links;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Tests.WireGuard;

public sealed class ProgramWireGuardTests
{
    [PrivilegedFact]
    public void A_start_that_fails_gives_the_programs_reason()
    {
        using TestNamespace host = new("wgo");
        NewLink taken = new() { Name = "mnwgtaken" };
        host.Netlink.Links.CreateBridge(taken);

        IOException failure = Assert.Throws<IOException>(() => new ProgramWireGuard().Create(host.Namespace, taken));

        Assert.Contains("Failed to create TUN device", failure.Message, StringComparison.Ordinal);
    }
}
