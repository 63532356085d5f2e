using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Firewall;

/// <summary>
/// Accepts our traffic in the FORWARD chain, whose policy is DROP wherever Docker has enabled forwarding. An accept in our own table is not enough, because a
/// packet must pass every table. Our jump stands where Docker's own rules do, after DOCKER-USER, so that the operator's rules come first (I11).
/// </summary>
/// <param name="chain">Our own chain, to which FORWARD jumps.</param>
public sealed class ForwardRules(GatewayHost host, string chain, AddressFamily family = AddressFamily.InterNetwork)
{
    public const string Filter = "filter";
    public const string UserChain = "DOCKER-USER";
    public const string ForwardChain = "FORWARD";
    public const string InputChain = "INPUT";

    private const string Accept = "-j ACCEPT";
    private const string ToUserChain = $"-j {UserChain}";

    private string Jump => $"-j {chain}";

    /// <param name="rules">Written exactly as <c>iptables -S</c> prints them.</param>
    /// <returns>A description of the change; null if nothing was missing.</returns>
    public string? Ensure(IReadOnlyCollection<string> rules) => InEachBackend("wrote", iptables => Ensure(iptables, rules));

    /// <returns>A description of the change; null if there was no such chain.</returns>
    public string? Delete() => InEachBackend("removed", Delete);

    /// <summary>The commands that give a chain of ours its rules; none if it has them.</summary>
    internal static IEnumerable<string> Rewrite(string chain, string[]? present, IReadOnlyCollection<string> wanted) =>
        present?.SequenceEqual(wanted) == true
            ? []
            : wanted.Select(rule => $"-A {chain} {rule}").Prepend($":{chain} - [0:0]");

    /// <summary>Where a jump of ours may stand among FORWARD's other rules, and where a new one goes: each as the number of rules before it.</summary>
    internal static (int First, int Last, int Best) PlaceAmong(string[] others)
    {
        int afterUser = Array.IndexOf(others, ToUserChain) + 1;

        // These chains drop what ingress, hairpin NAT and exported bridges need. Docker moves them to the top when it starts.
        int docker = Array.FindIndex(others, afterUser, rule => rule is "-j DOCKER-FORWARD" or "-j DOCKER-ISOLATION-STAGE-1");
        if (afterUser > 0 || docker >= 0)
        {
            return (afterUser, docker >= 0 ? docker : others.Length, afterUser > 0 ? afterUser : docker);
        }

        // Without Docker's jumps every rule is the operator's. Only a final one that refuses everything is passed, like the chain's policy.
        int last = Array.FindLastIndex(others, IsForeign);
        int end = last >= 0 && (others[last] == "-j DROP" || others[last].StartsWith("-j REJECT", StringComparison.Ordinal)) ? last : others.Length;
        return (Array.FindLastIndex(others[..end], IsForeign) + 1, others.Length, end);

        static bool IsForeign(string rule) => !rule.StartsWith("-j meshnet", StringComparison.Ordinal);
    }

    private string? InEachBackend(string verb, Func<IptablesCommand, bool> edit)
    {
        string[] edited = [.. IptablesBackends.InUse(host, family).Where(edit).Select(iptables => iptables.Name)];
        return edited.Length == 0 ? null : $"{verb} {string.Join(" and ", edited)} chain {chain}";
    }

    /// <returns>True if something was missing. Moving the jump is no repair: it follows each start of Docker.</returns>
    private bool Ensure(IptablesCommand iptables, IReadOnlyCollection<string> rules)
    {
        string[] forward = iptables.Rules(Filter, ForwardChain) ?? [];
        string[]? user = UserRules(iptables, forward);
        string[]? present = iptables.Rules(Filter, chain);

        // After a flush FORWARD no longer jumps to DOCKER-USER. That jump is Docker's to restore, but the operator's rules must see our traffic meanwhile.
        string[] wanted = user is null || forward.Contains(ToUserChain) ? [.. rules] : [.. rules.SelectMany(AfterUserChain)];
        List<string> commands = [.. Rewrite(chain, present, wanted)];
        commands.AddRange(IptablesCommand.Place(ForwardChain, forward, Jump, PlaceAmong([.. forward.Where(rule => rule != Jump)])));
        iptables.Commit(Filter, commands);
        bool hadRules = present?.Where(rule => !rule.EndsWith(ToUserChain, StringComparison.Ordinal)).SequenceEqual(rules) == true;
        return !hadRules || !forward.Contains(Jump);
    }

    /// <summary>DOCKER-USER may hold a blocklist, so it is not listed again while all jumps are in place.</summary>
    private string[]? UserRules(IptablesCommand iptables, string[] forward)
    {
        string[]? last = iptables.LastRules(Filter, UserChain);
        bool isSettled = forward.Contains(ToUserChain) && forward.Contains(Jump) && last is not null;
        return isSettled ? last : iptables.Rules(Filter, UserChain);
    }

    private static string[] AfterUserChain(string rule) => rule.EndsWith(Accept, StringComparison.Ordinal) ? [rule[..^Accept.Length] + ToUserChain, rule] : [rule];

    private bool Delete(IptablesCommand iptables)
    {
        if (iptables.Rules(Filter, chain) is null)
        {
            return false;
        }

        iptables.RemoveRule(Filter, ForwardChain, "-j", chain);
        iptables.RemoveRule(Filter, InputChain, "-j", chain);
        iptables.Commit(Filter, [$"-F {chain}", $"-X {chain}"]);
        return true;
    }
}
