using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Features.Ingress;

/// <summary>
/// Tells whether a service's containers got a new connection while a trace connected. A handshake alone may have been
/// answered by the proxy, by another container or by another machine.
/// </summary>
/// <param name="before">The answer of each host with such containers; null where there was none.</param>
internal sealed class ArrivalCheck(ITraceHosts hosts, TraceEnds ends, IngressConnections?[] before)
{
    /// <summary>The proxy connects after it has accepted, so the first question may overtake it.</summary>
    private const int Tries = 5;

    public static async Task<ArrivalCheck> BeginAsync(ITraceHosts hosts, TraceEnds ends) =>
        new(hosts, ends, await ListAsync(hosts, ends));

    /// <returns>Null if a host that may have got the connection cannot tell.</returns>
    public async Task<bool?> HasArrivedAsync()
    {
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            IngressConnections?[] after = await ListAsync(hosts, ends);
            if (before.Zip(after, HasNew).Contains(true))
            {
                return true;
            }

            if (before.Concat(after).Any(answer => answer is not { IsComplete: true }))
            {
                return null;
            }
        }

        return false;
    }

    private static bool HasNew(IngressConnections? former, IngressConnections? present) =>
        former is not null && present is not null && present.Ids.Except(former.Ids).Any();

    private static async Task<IngressConnections?[]> ListAsync(ITraceHosts hosts, TraceEnds ends)
    {
        string route = $"ingress-connections/{TraceTarget.ParsePort(ends.Port!).First}";
        (IngressConnections? Answer, string)[] answers = await Task.WhenAll(
            ends.Replicas!.Select(host => hosts.AskAsync(host, route, ModelJson.Default.IngressConnections)));
        return [.. answers.Select(one => one.Answer)];
    }
}
