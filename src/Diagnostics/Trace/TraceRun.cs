using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Collects the trace reports of two containers' hosts and evaluates them.</summary>
public static class TraceRun
{
    /// <summary>A host whose container gets no reply probes all paths for four seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <limit of="Management" beyond="the rest are not traced">Containers behind a virtual IP that <c>meshnet trace</c> checks</limit>
    private const int BackendsMax = 8;

    /// <summary>The API route for a host's half of the trace.</summary>
    public static string PathOfHalf(TraceEnd own, TraceEnd peer) => $"trace/{own.Endpoint}/{peer.Endpoint}/half";

    /// <summary>Traces a virtual IP's backends one after the other, up to the first fault.</summary>
    /// <param name="ask">Requests the half of the first container's host.</param>
    public static async Task<TraceReport> FollowAsync(TraceEnds ends, Func<TraceEnd, TraceEnd, Task<TraceAnswer>> ask)
    {
        List<TraceStep> steps = [];
        List<TraceHalf> halves = [];
        TraceFault? fault = null;
        ImmutableArray<TraceEnd> peers = ends.VirtualIp?.Backends ?? [ends.To];
        for (int index = 0; index < Math.Min(peers.Length, BackendsMax) && fault is null; index++)
        {
            TraceAnswer[] answers = await Task.WhenAll(ask(ends.From, peers[index]), ask(peers[index], ends.From)).ConfigureAwait(false);
            if (ends.VirtualIp is { } vip && answers[0].Half is { } half)
            {
                steps.Add(VirtualIpStep(vip, index, half));
            }

            steps.AddRange(TraceCheck.Evaluate(answers[0], answers[1]));
            halves.AddRange(answers.Select(answer => answer.Half).Skip(index == 0 ? 0 : 1).OfType<TraceHalf>());
            fault = steps.Where(step => step.Fault is not null)
                .Select(step => new TraceFault(step.Node, step.Fault!.What, step.Fault.Repair, step.Fault.Command, step.Fault.Code, step.Fault.Inspects))
                .FirstOrDefault();
        }

        return new(fault is null, fault, ends, [.. steps], [.. halves]);
    }

    private static TraceStep VirtualIpStep(TraceVirtualIp vip, int index, TraceHalf client)
    {
        bool isMissing = client.Container.VirtualIps?.Any(rule => rule.Address == vip.Address && rule.Backends.Contains(client.Peer.Address)) == false;
        string limit = vip.Backends.Length > BackendsMax ? $"; the first {BackendsMax} are traced" : "";
        return TraceStep.Of(
            client.Node,
            $"virtual IP {vip.Address}",
            $"DNAT to {client.Peer.Name} ({client.Peer.Address}), backend {index + 1} of {vip.Backends.Length}{limit}",
            isMissing ? TraceProblems.VirtualIpRule.Raise(client.Own.Name, (container: client.Own.Name, address: vip.Address, backend: client.Peer.Name)) : null);
    }
}
