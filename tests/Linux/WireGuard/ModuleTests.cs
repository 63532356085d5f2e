using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Tests.WireGuard;

public sealed class ModuleTests
{
    /// <summary>Where the kernel has no WireGuard, asking it would give an error.</summary>
    [Fact]
    public void The_kernel_is_not_asked_while_no_device_is_needed_and_the_module_is_installed()
    {
        string index = Path.GetTempFileName();
        try
        {
            File.WriteAllText(index, "kernel/drivers/net/wireguard/wireguard.ko.xz: kernel/net/ipv4/udp_tunnel.ko.xz\n");
            Assert.Null(new KernelWireGuard(index).FindError());

            File.WriteAllText(index, "kernel/net/ipv4/udp_tunnel.ko.xz:\n");
            Assert.Equal(new KernelWireGuard(index + ".missing").FindError(), new KernelWireGuard(index).FindError());
        }
        finally
        {
            File.Delete(index);
        }
    }
}
