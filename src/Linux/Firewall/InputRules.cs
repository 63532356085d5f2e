using MeshNet.Linux.Nftables;
using static MeshNet.Linux.Firewall.ForwardRules;

namespace MeshNet.Linux.Firewall;

/// <summary>A chain at the head of INPUT whose rules jump to DOCKER-USER, where that exists.</summary>
internal sealed class InputRules(GatewayHost host, string chain, AddressFamily family)
{
    /// <param name="rules">Written exactly as <c>iptables -S</c> prints them. None removes the chain.</param>
    /// <exception cref="IOException">iptables refused.</exception>
    public void Ensure(ImmutableArray<string> rules)
    {
        if (!IptablesBackends.HasFilter(host, family))
        {
            return;
        }

        if (rules.IsEmpty)
        {
            new ForwardRules(host, chain, family).Delete();
            return;
        }

        foreach (IptablesCommand iptables in IptablesBackends.InUse(host, family))
        {
            // DOCKER-USER may hold a blocklist, and cannot be deleted while this chain jumps to it.
            string[]? present = iptables.Rules(Filter, chain);
            if (present is [_, ..] || iptables.Rules(Filter, UserChain) is not null)
            {
                string[] input = iptables.Rules(Filter, InputChain) ?? [];
                IEnumerable<string> jump = IptablesCommand.Place(InputChain, input, $"-j {chain}", (0, 0, 0));
                iptables.Commit(Filter, [.. Rewrite(chain, present, rules), .. jump]);
            }
        }
    }
}
