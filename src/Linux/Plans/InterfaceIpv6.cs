using MeshNet.Linux.Host;

namespace MeshNet.Linux.Plans;

/// <summary>The sysctls for IPv6 on one interface.</summary>
public static class InterfaceIpv6
{
    /// <summary>Without IPv6, an interface has no link-local address to be reached at.</summary>
    public static (string, string) Off(string link) => Setting(link, "disable_ipv6", "1");

    /// <summary>The mesh allocates addresses and has no routers, so DAD and router advertisements are off.</summary>
    /// <exception cref="IOException">The kernel has no IPv6.</exception>
    public static ImmutableArray<(string, string)> On(string link) => Sysctl.KernelHasIpv6
        ? [Setting(link, "accept_dad", "0"), Setting(link, "accept_ra", "0"), Enabled(link)]
        : throw new IOException(
            "this host's kernel was booted without IPv6 (ipv6.disable=1), but the network uses it: "
            + "boot with IPv6 enabled");

    /// <summary>
    /// Docker switches IPv6 off in a container that has it on no network of Docker's own. That includes the loopback,
    /// which carries what the container sends to its own address.
    /// </summary>
    /// <exception cref="IOException">The kernel has no IPv6.</exception>
    public static ImmutableArray<(string, string)> OnWithLoopback(string link) => [.. On(link), Enabled("lo")];

    /// <summary>The host's own services would be offered at a link-local address.</summary>
    public static ImmutableArray<(string, string)> OnWithoutLinkLocal(string link) => [.. Silent(link), Enabled(link)];

    /// <summary>The interface configures no address by itself, even if IPv6 is switched on later.</summary>
    public static ImmutableArray<(string, string)> Silent(string link) =>
        [NoLinkLocal(link), Setting(link, "accept_ra", "0")];

    public static (string, string) NoLinkLocal(string link) => Setting(link, "addr_gen_mode", "1");

    private static (string, string) Enabled(string link) => Setting(link, "disable_ipv6", "0");

    private static (string, string) Setting(string link, string name, string value) =>
        ($"ipv6/conf/{link}/{name}", value);
}
