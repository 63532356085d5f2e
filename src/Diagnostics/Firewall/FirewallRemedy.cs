using MeshNet.Contracts;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Diagnostics.Firewall;

/// <summary>Builds the command that allows packets through a host's or container's firewall, for the program that manages its rules.</summary>
internal static class FirewallRemedy
{
    public const string Ufw = "ufw";
    public const string Firewalld = "firewalld";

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
    public static string ForArriving(TraceRules? rules, string enter, string address, int? port = null) => Allow(rules, [new("udp", port) { Peer = address }], enter);

    /// <param name="rules">Null if not reported.</param>
    /// <param name="enter">As above.</param>
    /// <param name="address">The destination address.</param>
    /// <param name="port">As above.</param>
    public static string ForLeaving(TraceRules? rules, string enter, string address, int? port = null) =>
        Allow(rules, [new("udp", port) { Peer = address, IsOutbound = true }], enter);

    /// <summary>The commands for ufw and firewalld take effect at once and survive a reboot. firewalld's zones do not filter outbound packets.</summary>
    public static string Allow(TraceRules? rules, IReadOnlyCollection<InboundTraffic> traffic, string enter = "") => rules?.Program switch
    {
        Ufw => string.Join(" && ", traffic.Select(ByUfw)),
        Firewalld when !traffic.Any(one => one.IsOutbound) => ByFirewalld(rules.Zone, traffic),
        _ => string.Join("; ", traffic.SelectMany(one => ByRules(rules, one)).Select(command => enter + command)),
    };

    /// <summary>A rule for one host goes first, because ufw takes the first that matches.</summary>
    private static string ByUfw(InboundTraffic traffic)
    {
        string link = traffic.Link is null ? "" : ShellCommand.Of($" in on {traffic.Link}");
        string direction = traffic.IsOutbound ? " out" : link;
        string ends = traffic.IsOutbound ? $"to {traffic.Peer}" : $"from {traffic.Peer ?? "any"} to any";
        return traffic is { Peer: null, Link: null }
            ? $"ufw allow {traffic.Ports(':')}/{traffic.Protocol}"
            : $"ufw {(traffic.Peer is null ? "" : "prepend ")}allow{direction} {ends}"
                + (traffic.Port is null ? "" : $" port {traffic.Ports(':')} proto {traffic.Protocol}");
    }

    /// <summary>Both configurations are changed, because a reload would discard the operator's runtime rules. The priority puts a rule before those that drop.</summary>
    private static string ByFirewalld(string zone, IEnumerable<InboundTraffic> traffic)
    {
        string options = string.Join(' ', traffic.Select(Option).Prepend(zone.Length == 0 ? null : $"--zone={ShellCommand.Word(zone)}").OfType<string>());
        return $"firewall-cmd {options} && firewall-cmd --permanent {options}";

        static string Option(InboundTraffic one) => one.Peer is null
            ? $"--add-port={one.Ports('-')}/{one.Protocol}"
            : $"--add-rich-rule='rule priority=-100 family={(one.IsIPv6 ? "ipv6" : "ipv4")} source address={one.Peer}"
                + $"{(one.Port is null ? "" : $" port port={one.Ports('-')} protocol={one.Protocol}")} accept'";
    }

    /// <summary>A packet must pass iptables and every other base chain.</summary>
    private static IEnumerable<string> ByRules(TraceRules? rules, InboundTraffic traffic)
    {
        (string chain, string option, string field, string? others) = traffic.IsOutbound ? ("OUTPUT", "-d", "daddr", rules?.Output) : ("INPUT", "-s", "saddr", rules?.Input);
        string link = ShellCommand.Word(traffic.Link ?? "");
        (bool Applies, string Iptables, string Nft)[] matches =
        [
            (traffic.Link is not null, $" -i {link}", $" iifname {link}"),
            (traffic.Port is not null, $" -p {traffic.Protocol}", ""),
            (traffic.Peer is not null, $" {option} {traffic.Peer}", $" {(traffic.IsIPv6 ? "ip6" : "ip")} {field} {traffic.Peer}"),
            (traffic.Port is not null, $" --dport {traffic.Ports(':')}",
                $" {traffic.Protocol} dport {traffic.Ports('-')}"),
        ];
        matches = [.. matches.Where(match => match.Applies)];
        return (others ?? "").Split(Separator, StringSplitOptions.RemoveEmptyEntries)
            .Select(other => $"nft insert rule {ShellCommand.Words(other)}{string.Concat(matches.Select(match => match.Nft))} accept")
            .Prepend($"{(traffic.IsIPv6 ? "ip6tables" : "iptables")} -I {chain}{string.Concat(matches.Select(match => match.Iptables))} -j ACCEPT");
    }
}
