using MeshNet.Linux.Bpf;

namespace MeshNet.Linux.Tests.Bpf;

public sealed class TcxHookTests
{
    /// <summary>Whoever looks at all links of a host meets those of containers that end just then.</summary>
    [TcxFact]
    public void A_link_that_has_ended_has_no_programs()
    {
        using TestNamespace host = new("tcx");
        host.Execute("ip", "link", "add", "brief", "type", "veth", "peer", "name", "other");
        int index = host.Netlink.Links.Get("brief").Index;
        host.Netlink.Links.Delete(index);
        host.Namespace.Run(() => Assert.Empty(TcxHook.Ingress.List(index)));
    }
}
