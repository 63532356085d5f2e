using MeshNet.Linux.Nftables;
using MeshNet.Node.GatewayBridge;

namespace MeshNet.Node.Firewall;

/// <summary>
/// Finds the iptables backends, nft and legacy, that filter on this host. A packet must pass both, and a Docker from a snap, or one that started before
/// <c>update-alternatives</c> ran, may not use the one that <c>iptables</c> stands for.
/// </summary>
internal static class IptablesBackends
{
    /// <summary>The default backend, and the other one if Docker has written to it.</summary>
    public static IEnumerable<IptablesCommand> InUse(GatewayHost host, AddressFamily family = AddressFamily.InterNetwork)
    {
        IptablesCommand usual = family == AddressFamily.InterNetworkV6 ? host.Iptables.ForIpv6() : host.Iptables;

        // Asking iptables-legacy would load its modules and create its tables. Without its filter table, and with nft as the default, there is nothing else.
        return HasLegacy(host, family) && usual.FindOtherBackend() is { } other && other.Rules(ForwardRules.Filter, ForwardRules.UserChain) is not null
            ? [usual, other]
            : [usual];
    }

    /// <summary>Whether iptables-legacy has a filter table.</summary>
    public static bool HasLegacy(GatewayHost host, AddressFamily family = AddressFamily.InterNetwork)
    {
        string tables = $"/proc/thread-self/net/{(family == AddressFamily.InterNetworkV6 ? "ip6" : "ip")}_tables_names";
        return host.Namespace.Run(() => File.Exists(tables) && File.ReadAllLines(tables).Contains(ForwardRules.Filter));
    }
}
