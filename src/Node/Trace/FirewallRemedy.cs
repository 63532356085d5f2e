using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Trace;

/// <summary>Builds the command that allows packets through a host's or container's firewall, whichever tool wrote its rules.</summary>
internal static class FirewallRemedy
{
    private const string Separator = ", ";

    /// <summary>The base chains that an iptables rule does not affect.</summary>
    public static TraceRules Read(NetworkNamespace inside)
    {
        BaseChain[] others = [.. BaseChain.List(inside).Where(chain => !chain.IsOwn && !chain.IsOfIptables)];
        return new(On("input"), On("output"));

        string On(string hook) => string.Join(Separator, others.Where(chain => chain.Hook == hook));
    }

    /// <param name="rules">Null if not reported.</param>
    /// <param name="enter">The nsenter prefix, with a trailing space; empty on the host itself.</param>
    /// <param name="address">The source address.</param>
    /// <param name="port">The UDP port; null for all traffic.</param>
    public static string ForArriving(TraceRules? rules, string enter, string address, int? port = null) =>
        Write("INPUT", "-s", "saddr", rules?.Input, enter, address, port);

    /// <param name="rules">Null if not reported.</param>
    /// <param name="enter">As above.</param>
    /// <param name="address">The destination address.</param>
    /// <param name="port">As above.</param>
    public static string ForLeaving(TraceRules? rules, string enter, string address, int? port = null) =>
        Write("OUTPUT", "-d", "daddr", rules?.Output, enter, address, port);

    private static string Write(string chain, string option, string field, string? others, string enter, string address, int? port)
    {
        bool isIPv6 = address.Contains(':', StringComparison.Ordinal);
        string iptables = port is null ? $"{option} {address}" : $"-p udp {option} {address} --dport {port}";
        string nft = $"{(isIPv6 ? "ip6" : "ip")} {field} {address}{(port is null ? "" : $" udp dport {port}")}";
        IEnumerable<string> rules = (others ?? "").Split(Separator, StringSplitOptions.RemoveEmptyEntries)
            .Select(other => $"{enter}nft insert rule {ShellCommand.Words(other)} {nft} accept");
        return string.Join("; ", rules.Prepend($"{enter}{(isIPv6 ? "ip6tables" : "iptables")} -I {chain} {iptables} -j ACCEPT"));
    }
}
