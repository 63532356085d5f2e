using System.Text.RegularExpressions;
using MeshNet.Linux.Nftables;
using static MeshNet.Linux.Firewall.ForwardRules;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// Keeps a chain with those rules of DOCKER-USER that match traffic to a gateway bridge by <c>-o</c>, without that
/// option. Ingress is routed past the bridges, so the originals do not see it (I11).
/// </summary>
public sealed partial class BridgeRuleCopies(GatewayHost host, AddressFamily family)
{
    public const string Chain = "meshnet_by_bridge";

    private const string Return = "-j RETURN";

    /// <summary>The copies, among the exceptions that come before them.</summary>
    /// <param name="rules">Those of DOCKER-USER, as <c>iptables -S</c> prints them.</param>
    public static string[] Of(IEnumerable<string> rules)
    {
        string[] copies = [.. rules.Select(Copy).OfType<string>()];
        return copies[..(Array.FindLastIndex(copies, rule => !IsException(rule)) + 1)];
    }

    /// <summary>Writes the chain to every backend, if one of them has such a rule.</summary>
    /// <returns>Whether ingress must jump to the chain.</returns>
    /// <exception cref="IOException">iptables refused.</exception>
    public bool Ensure()
    {
        Dictionary<IptablesCommand, string[]> byBackend = IptablesBackends.InUse(host, family)
            .ToDictionary(iptables => iptables, iptables => Of(iptables.Rules(Filter, UserChain) ?? []));
        if (byBackend.Values.All(copies => copies.Length == 0))
        {
            return false;
        }

        foreach ((IptablesCommand iptables, string[] copies) in byBackend)
        {
            iptables.Commit(Filter, [.. Rewrite(Chain, iptables.Rules(Filter, Chain), copies)]);
        }

        return true;
    }

    private static bool IsException(string rule) => rule.EndsWith(Return, StringComparison.Ordinal);

    private static string? Copy(string rule)
    {
        Match output = OutputOption().Match(rule);
        if (!output.Success)
        {
            return IsException(rule) ? rule : null;
        }

        Group option = output.Groups["option"];
        bool isToBridge = !output.Groups["not"].Success && IsBridge(output.Groups["name"].Value);
        return isToBridge ? rule.Remove(option.Index, option.Length) : null;
    }

    private static bool IsBridge(string name) => new[] { EngineGateway.NetworkName, GatewayLinks.Bridge }.Any(bridge =>
        name.EndsWith('+') ? bridge.StartsWith(name[..^1], StringComparison.Ordinal) : bridge == name);

    /// <summary>iptables prints it before any comment, which therefore cannot imitate it.</summary>
    [GeneratedRegex(@"^(?:(?:! )?-[sdi] \S+ )*(?<option>(?<not>! )?-o (?<name>\S+) )")]
    private static partial Regex OutputOption();
}
