using MeshNet.Linux.Nftables;
using MeshNet.Linux.Processes;

namespace MeshNet.Node.GatewayBridge;

/// <summary>
/// Accepts our traffic in the FORWARD chain, whose policy is DROP wherever Docker has enabled forwarding. An accept in our own table is not enough, because a
/// packet must pass every table. Docker reserves DOCKER-USER for such rules; they are written with iptables, which Docker uses to read them.
/// </summary>
/// <param name="chain">Our own chain, to which DOCKER-USER jumps.</param>
internal sealed class ForwardRules(IptablesCommand iptables, string chain)
{
    private const string Filter = "filter";
    private const string UserChain = "DOCKER-USER";
    private const string ForwardChain = "FORWARD";

    /// <param name="rules">Written exactly as <c>iptables -S</c> prints them.</param>
    /// <returns>A description of the change; null if nothing was missing.</returns>
    public string? Ensure(IReadOnlyCollection<string> rules)
    {
        bool isChanged = false;
        string[] wanted = [$"-N {chain}", .. rules.Select(rule => $"-A {chain} {rule}")];
        CommandResult listing = iptables.Run("-t", Filter, "-S", chain);
        string[] present = listing.IsSuccess ? Lines(listing.Output) : [];
        if (!present.SequenceEqual(wanted))
        {
            isChanged = true;
            if (!listing.IsSuccess)
            {
                iptables.Require(["-t", Filter, "-N", chain]);
            }

            // Append the new rules before deleting the old ones, so that no open connection loses a packet.
            foreach (string rule in rules)
            {
                iptables.Require(["-t", Filter, "-A", chain, .. rule.Split(' ')]);
            }

            for (int former = 1; former < present.Length; former++)
            {
                iptables.Require(["-t", Filter, "-D", chain, "1"]);
            }
        }

        // Docker may start after us; until DOCKER-USER exists, the jump goes into FORWARD itself.
        bool hasUserChain = iptables.Run("-t", Filter, "-S", UserChain).IsSuccess;
        bool isAdded = iptables.EnsureRule(Filter, hasUserChain ? UserChain : ForwardChain, "-j", chain);

        // Moving the jump once Docker has started is part of a normal boot, not a repair.
        bool isMoved = hasUserChain && iptables.RemoveRule(Filter, ForwardChain, "-j", chain);
        isChanged |= isAdded && !isMoved;
        return isChanged ? $"wrote {iptables.Name} chain {chain}" : null;
    }

    /// <returns>A description of the change; null if there was no such chain.</returns>
    public string? Delete()
    {
        if (!iptables.Run("-t", Filter, "-S", chain).IsSuccess)
        {
            return null;
        }

        iptables.RemoveRule(Filter, ForwardChain, "-j", chain);
        if (iptables.Run("-t", Filter, "-S", UserChain).IsSuccess)
        {
            iptables.RemoveRule(Filter, UserChain, "-j", chain);
        }

        iptables.Require(["-t", Filter, "-F", chain]);
        iptables.Require(["-t", Filter, "-X", chain]);
        return $"removed {iptables.Name} chain {chain}";
    }

    private static string[] Lines(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
