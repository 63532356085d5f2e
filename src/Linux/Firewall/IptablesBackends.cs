using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// Finds the iptables backends, nft and legacy, that filter on this host. A packet must pass both, and a Docker from a snap, or one that started before
/// <c>update-alternatives</c> ran, may not use the one that <c>iptables</c> stands for.
/// </summary>
public static class IptablesBackends
{
    /// <summary>The default backend, and the other one if Docker has written to it.</summary>
    public static IEnumerable<IptablesCommand> InUse(GatewayHost host, AddressFamily family = AddressFamily.InterNetwork)
    {
        bool isIpv6 = family == AddressFamily.InterNetworkV6;
        IptablesCommand usual = isIpv6 ? host.Iptables.ForIpv6() : host.Iptables;

        // Asking iptables-legacy would load its modules and create its tables. Without its filter table, and with nft as the default, there is nothing else.
        bool hasLegacy = IptablesCache.HasLegacyTable(host.Namespace, isIpv6, ForwardRules.Filter);
        return hasLegacy && usual.FindOtherBackend() is { } other && other.Rules(ForwardRules.Filter, ForwardRules.UserChain) is not null
            ? [usual, other]
            : [usual];
    }

    /// <summary>Whether either backend has a filter table. If not, the host may lack the program too.</summary>
    public static bool HasFilter(GatewayHost host, AddressFamily family)
    {
        bool isIpv6 = family == AddressFamily.InterNetworkV6;
        return IptablesCache.HasLegacyTable(host.Namespace, isIpv6, ForwardRules.Filter)
            || NftablesTable.Exists($"{(isIpv6 ? "ip6" : "ip")} {ForwardRules.Filter}", host.Namespace);
    }

    /// <param name="rule">The rule's table, chain and text, separated by spaces.</param>
    /// <returns>A description of the change; null if no backend had the rule.</returns>
    public static string? RemoveRule(GatewayHost host, string rule)
    {
        string[] words = rule.Split(' ');
        bool wasThere = false;
        foreach (IptablesCommand iptables in InUse(host))
        {
            wasThere |= iptables.RemoveRule(words[0], words[1], words[2..]);
        }

        return wasThere ? $"removed a rule from the iptables {words[0]} table" : null;
    }
}
