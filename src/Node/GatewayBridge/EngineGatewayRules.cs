using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Nftables;

namespace MeshNet.Node.GatewayBridge;

/// <summary>
/// Repairs the two iptables rules of docker_gwbridge: masquerade for egress, and isolation between its containers. Docker writes them when the network is
/// created or dockerd starts, and never checks them again.
/// </summary>
internal sealed class EngineGatewayRules(IptablesCommand iptables)
{
    private const string Bridge = EngineGateway.NetworkName;
    private const string Isolation = $"-i {Bridge} -o {Bridge} -j DROP";

    /// <returns>A description of each restored rule; empty if nothing was missing.</returns>
    public IEnumerable<string> Repair(Block subnet)
    {
        // Without the DOCKER chain, either Docker does not use iptables or all its rules are gone, which only a Docker restart repairs.
        if (!iptables.Run("-t", "filter", "-S", "DOCKER").IsSuccess)
        {
            yield break;
        }

        if (iptables.EnsureRule("nat", "POSTROUTING", "-s", subnet.ToString(), "!", "-o", Bridge, "-j", "MASQUERADE"))
        {
            yield return $"masquerade of {subnet} in POSTROUTING";
        }

        // Search all chains: the rule's location depends on the Docker version.
        if (!iptables.Run("-t", "filter", "-S").Output.Contains(Isolation, StringComparison.Ordinal))
        {
            iptables.Require(["-t", "filter", "-A", "FORWARD", .. Isolation.Split(' ')]);
            yield return "isolation of the containers in FORWARD";
        }
    }
}
