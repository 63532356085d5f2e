using MeshNet.Contracts;
using MeshNet.Protocol.Policy;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Collects the trace reports of two containers' hosts and evaluates them.</summary>
public static class TraceRun
{
    /// <summary>A host whose container gets no reply probes all paths for four seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <limit of="Management" beyond="the rest are not traced">
    /// Containers of a service that <c>meshnet trace</c> checks
    /// </limit>
    private const int BackendsMax = 8;

    /// <summary>Traces a service's containers one after the other, up to the first fault.</summary>
    public static async Task<TraceReport> FollowAsync(
        TraceEnds ends, ITraceHosts hosts, params IFeatureTrace[] features)
    {
        if (Array.Find(features, one => one.Name == ends.Feature) is { } feature)
        {
            return await feature.FollowAsync(ends, hosts);
        }

        List<TraceStep> steps = [];
        List<TraceHalf> halves = [];
        ImmutableArray<TraceEnd> peers = ends.VirtualIp?.Backends ?? [.. ends.Replicas ?? [ends.To]];
        string? unverified = ends.Replicas?.Count > BackendsMax ? $"only {BackendsMax} containers were traced" : null;
        foreach ((int index, TraceEnd peer) in peers.Take(BackendsMax).Index())
        {
            TraceAnswer[] answers = await Task.WhenAll(
                AskAsync(hosts, ends.From, peer), AskAsync(hosts, peer, ends.From));
            if (ends.VirtualIp is { } vip && answers[0].Half is { } half)
            {
                steps.Add(VirtualIpStep(vip, index, half));
            }

            bool isClosed = (answers[1].Half?.Own ?? answers[0].Half?.Peer)?.RefusesPings == true;
            bool needsPort = isClosed || ends.Port is not null;
            ConnectionCheck? connection = needsPort && answers.All(one => one.Half is not null)
                ? await ConnectionCheck.RunAsync(hosts, ends.From, peer, ends.Port, isClosed)
                : null;
            steps.AddRange(TraceCheck.Evaluate(answers[0], answers[1])
                .Where(step => Matters(step, isClosed, connection)));
            if (!isClosed && answers[0].Half is { Peer.RefusesPings: true } && connection is not { IsAllowed: true })
            {
                string seen = $"denies {ends.Port ?? "pings"} from {ends.From.Name}{PolicyProblems.DryRunNote}";
                steps.Add(TraceStep.Of(peer.Node, $"policy of {peer.Name}", seen, null));
            }

            steps.AddRange(connection is null ? [] : [connection.Step]);
            unverified ??= connection?.Unverified;
            halves.AddRange(answers.Select(answer => answer.Half).Skip(index == 0 ? 0 : 1).OfType<TraceHalf>());
            if (steps.Exists(step => step.Fault is not null))
            {
                break;
            }
        }

        return Report(ends, steps, halves, unverified);
    }

    public static TraceReport Report(
        TraceEnds ends, List<TraceStep> steps, List<TraceHalf> halves, string? unverified)
    {
        TraceFault? fault = steps.Find(step => step.Fault is not null) is { Fault: { } found } first
            ? new(first.Node, found.What, found.Repair, found.Command, found.Code, found.Inspects)
            : null;
        return new(fault is null, fault, ends, [.. steps], [.. halves]) { Unverified = unverified };
    }

    /// <summary>A refused ping is no fault if it went the other way, or if a port was tested instead.</summary>
    /// <param name="isClosed">The destination's policy denies pings from the source.</param>
    private static bool Matters(TraceStep step, bool isClosed, ConnectionCheck? connection) => step.Fault?.Code switch
    {
        string code when code == TraceProblems.PingsDenied.Code => isClosed && connection is null,
        string code when code == TraceProblems.PingsIgnored.Code => connection is null,
        string code when code == TraceProblems.ContainerFirewall.Code => connection is not { HasConnected: true },
        _ => true,
    };

    private static async Task<TraceAnswer> AskAsync(ITraceHosts hosts, TraceEnd own, TraceEnd peer)
    {
        string route = $"trace/{own.Endpoint}/{peer.Endpoint}/half";
        (TraceHalf? half, string error) =
            await hosts.AskAsync(own, route, ModelJson.Default.TraceHalf);
        return new(own.Node, half, error) { IsDead = half is null && own.NodeDead };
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
