using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Bridges;

/// <summary>
/// Checks reverse path filtering (rp_filter). A container on a routed network receives on its overlay interface and replies through its egress interface.
/// Strict mode drops such asymmetric traffic on the host, and in the container, which inherits the host's settings.
/// </summary>
public static class ReversePath
{
    private const string Strict = "1";
    private const string Loose = "2";

    /// <summary>The kernel uses the higher of an interface's own value and "all".</summary>
    public static bool IsStrict(NetworkNamespace host)
    {
        string? all = Read("all");
        string[] links = ["default", EngineGateway.NetworkName, GatewayLinks.Bridge];
        return links.Select(Read).Any(own => own == Strict ? all != Loose : own == "0" && all == Strict);

        string? Read(string link) => Sysctl.Read(host, $"ipv4/conf/{link}/rp_filter");
    }
}
