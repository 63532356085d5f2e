using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Overlay;

/// <summary>IPv6 on an interface. Docker switches it off in every container that has it on no network of Docker's own.</summary>
public static class InterfaceIpv6
{
    private const string Settings = "/proc/sys/net/ipv6/conf";

    /// <summary>No duplicate address detection, since the mesh allocates addresses; no router advertisements, since an overlay has no routers.</summary>
    private static readonly (string Switch, string Value)[] s_switches = [("accept_dad", "0"), ("accept_ra", "0"), ("disable_ipv6", "0")];

    /// <summary>Disables IPv6 on an interface of the calling thread's namespace, so that it has no address to be reached at.</summary>
    public static void Disable(string name)
    {
        string path = $"{Settings}/{name}/disable_ipv6";
        // Absent where the kernel was booted without IPv6.
        if (File.Exists(path) && File.ReadAllText(path).Trim() != "1")
        {
            File.WriteAllText(path, "1");
        }
    }

    /// <exception cref="IOException">The kernel has no IPv6, or refuses.</exception>
    public static void Enable(NetworkNamespace container, string name) => container.Run(() =>
    {
        Enable(name);
        // What a container sends to its own address goes over its loopback.
        File.WriteAllText($"{Settings}/lo/disable_ipv6", "0");
    });

    /// <summary>For the calling thread's namespace.</summary>
    /// <exception cref="IOException">The kernel has no IPv6, or refuses.</exception>
    internal static void Enable(string name)
    {
        if (!Directory.Exists(Settings))
        {
            throw new IOException("this host's kernel was booted without IPv6 (ipv6.disable=1), but the network uses it: boot with IPv6 enabled");
        }

        foreach ((string key, string value) in s_switches)
        {
            File.WriteAllText($"{Settings}/{name}/{key}", value);
        }
    }
}
