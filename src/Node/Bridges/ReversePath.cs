using MeshNet.Linux.Namespaces;

namespace MeshNet.Node.Bridges;

/// <summary>
/// Checks reverse path filtering (rp_filter). A container on a routed network receives on its overlay interface and replies through its egress interface.
/// Strict mode drops such asymmetric traffic on the host, and in the container, which inherits the host's settings.
/// </summary>
internal static class ReversePath
{
    private const string Settings = "/proc/sys/net/ipv4/conf";
    private const string Strict = "1";

    /// <summary>Null if filtering is loose or off. The kernel uses the higher of an interface's own value and "all".</summary>
    public static string? Fault(NetworkNamespace host) => host.Run(() =>
    {
        string all = Read("all");
        return all == Strict || (all == "0" && (Read("default") == Strict || Read("docker_gwbridge") == Strict))
            ? "this host uses strict reverse path filtering, so containers on networks with -o mode=routed cannot reply to external clients: run "
                + "'sysctl -w net.ipv4.conf.all.rp_filter=2', persist it in /etc/sysctl.d, and restart the containers"
            : null;
    });

    private static string Read(string name)
    {
        string path = $"{Settings}/{name}/rp_filter";
        return File.Exists(path) ? File.ReadAllText(path).Trim() : "";
    }
}
