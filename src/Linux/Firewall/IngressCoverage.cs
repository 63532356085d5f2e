using System.Text.RegularExpressions;
using static MeshNet.Linux.Firewall.ForwardRules;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// Finds the rules in DOCKER-USER that close published ports by the containers' addresses or bridge, as those of
/// ufw-docker do. Ingress connections have other addresses in that chain, and pass such rules.
/// </summary>
/// <param name="rulesOf">A chain's rules as <c>iptables -S</c> prints them; null if there is no such chain.</param>
/// <param name="bridges">The subnets of the host's gateway bridges.</param>
public sealed partial class IngressCoverage(Func<string, string[]?> rulesOf, params IPNetwork[] bridges)
{
    /// <summary>
    /// Has the aliases of local containers, and the addresses of the hosts to which ingress forwards.
    /// </summary>
    public const string Destinations = "240.0.0.0/4";

    private const int CommandsMax = 4;

    /// <summary>A host that only forwards has no gateway bridge, so docker0's usual subnet counts too.</summary>
    private readonly IPNetwork[] _subnets = [IPNetwork.Parse("172.17.0.0/16"), .. bridges];

    /// <returns>A command that extends those rules to ingress; null if there is no need.</returns>
    public string? FindRemedy(string iptables)
    {
        string[] rules = [.. (rulesOf(UserChain) ?? []).Select(rule => $" {Comment().Replace(rule, "")} ")];
        if (rules.Any(rule => CoversAll().IsMatch(rule)))
        {
            return null;
        }

        // The last is inserted first, so that the earlier positions stay right.
        string[] commands =
        [
            .. rules.Index()
                .Where(rule => IsToContainers(rule.Item) && !IsFromContainers(rule.Item) && Refuses(rule.Item))
                .Select(rule => (Position: rule.Index + 1, Copy: ForIngress(rule.Item)))
                .DistinctBy(rule => rule.Copy)
                .Where(rule => !rules.Any(present => IsCopy(present, rule.Copy)))
                .Take(CommandsMax)
                .Reverse()
                .Select(rule => $"{iptables} -I {UserChain} {rule.Position} {rule.Copy}"),
        ];
        return commands.Length == 0 ? null : string.Join(" && ", commands);
    }

    /// <summary>Other hosts send their own local clients from the same range, and those count as private.</summary>
    private static string ForIngress(string rule)
    {
        string source = rule.Contains(" -s ", StringComparison.Ordinal) ? "" : $"! -s {Destinations} ";
        return $"{source}-d {Destinations} {string.Join(' ', Quoted(Destination().Replace(rule, "")))}";
    }

    private static IEnumerable<string> Quoted(string rule) =>
        rule.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word == "!" ? word : ShellCommand.Word(word));

    /// <summary>iptables prints a rule's options in its own order.</summary>
    private static bool IsCopy(string rule, string copy) => Quoted(rule).ToHashSet().SetEquals(copy.Split(' '));

    /// <returns>Null if the rule lacks the option, or negates it.</returns>
    private static string? ValueOf(string rule, string option) =>
        rule.Split($" {option} ", 2) is [var before, var after] && !before.EndsWith('!') ? after.Split(' ')[0] : null;

    private static bool IsBridge(string? name) => name is not null
        && new[] { EngineGateway.NetworkName, GatewayLinks.Bridge }.Any(bridge =>
            name.EndsWith('+') ? bridge.StartsWith(name[..^1], StringComparison.Ordinal) : bridge == name);

    private static bool IsRefusal(string? target) => target is "DROP" or "REJECT";

    [GeneratedRegex("""-m comment --comment ("(\\.|[^"\\])*"|\S+)""")]
    private static partial Regex Comment();

    /// <summary>A rule that decides on every ingress connection from outside.</summary>
    [GeneratedRegex(
        $"^ (! -s {Destinations} )?-d {Destinations} +(-m conntrack --ctstate NEW +)?-j (RETURN|ACCEPT|DROP|REJECT) ")]
    private static partial Regex CoversAll();

    [GeneratedRegex(@"( !)? -[do] \S+")]
    private static partial Regex Destination();

    private bool IsToContainers(string rule) => HasSubnet(ValueOf(rule, "-d")) || IsBridge(ValueOf(rule, "-o"));

    /// <summary>Such a rule restricts the containers' outbound traffic.</summary>
    private bool IsFromContainers(string rule) => HasSubnet(ValueOf(rule, "-s"))
        || (ValueOf(rule, "-i") is { } link && (IsBridge(link) || link is "docker0" or ['b', 'r', '-', ..]));

    private bool HasSubnet(string? text) => IPNetwork.TryParse(text, out IPNetwork range)
        && _subnets.Any(subnet => range.PrefixLength <= subnet.PrefixLength && range.Contains(subnet.BaseAddress));

    private bool Refuses(string rule) => (ValueOf(rule, "-j") ?? ValueOf(rule, "-g")) is { } target
        && (IsRefusal(target) || (rulesOf(target) ?? []).Any(inner => IsRefusal(ValueOf($" {inner}", "-j"))));
}
