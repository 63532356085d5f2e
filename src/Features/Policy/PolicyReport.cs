using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Linux.OverlayRules;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Policy;

/// <summary>Reports the allow rules of this host's containers and the traffic that they denied.</summary>
public static class PolicyReport
{
    /// <param name="refusals">Returns the kernel's counters of denied packets for a network.</param>
    public static IEnumerable<PolicyRow> Of(MeshView view, bool isDryRun, Func<NetworkId, ImmutableArray<Refusal>> refusals)
    {
        foreach (NetworkView network in view.Networks.Values.OrderBy(network => network.Record.Name, StringComparer.Ordinal))
        {
            NetworkPolicy policy = new(network);
            EndpointView[] closed =
            [
                .. network.Endpoints.Values.Where(endpoint => endpoint.Owner == view.Self && policy.Of(endpoint) is not null)
                    .OrderBy(endpoint => endpoint.Name, StringComparer.Ordinal),
            ];
            if (closed.Length == 0)
            {
                continue;
            }

            ILookup<string, Refusal> byPort = refusals(network.Id).ToLookup(refusal => refusal.LinkName);
            foreach (EndpointView endpoint in closed)
            {
                yield return new(
                    network.Record.Name,
                    TracePair.NameOf(endpoint),
                    [.. (endpoint.Record.Allow ?? []).Select(rule => rule.ToString())],
                    isDryRun,
                    [.. byPort[OverlayLinks.NameOf(endpoint.Id)].OrderByDescending(refusal => refusal.Packets).Select(refusal => Row(network, refusal))]);
            }
        }
    }

    private static RefusedRow Row(NetworkView network, Refusal refusal)
    {
        EndpointView? sender = network.Endpoints.Values.FirstOrDefault(endpoint => endpoint.Mac == refusal.From);
        return new(
            sender is not null ? TracePair.NameOf(sender)
                : refusal.From == DerivedMac.Of(network.Id, network.Record.Gateway) ? "outside of the network"
                : refusal.From.ToString(),
            refusal.Protocol.Length == 0 ? "ping" : string.Create(CultureInfo.InvariantCulture, $"{refusal.Protocol}/{refusal.Port}"),
            refusal.Packets);
    }
}
