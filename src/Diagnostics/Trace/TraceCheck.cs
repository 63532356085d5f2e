using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Checks a path from the reports of the hosts at its ends, in packet order: forward, then back.</summary>
public static class TraceCheck
{
    public static ImmutableArray<TraceStep> Evaluate(TraceAnswer from, TraceAnswer to) =>
    [
        .. Leave(from, to),
        .. Arrive(from, to),
        .. Leave(to, from),
        .. Arrive(to, from),
        .. Missing(from, to),
        .. Probes(from, to),
        .. ClientSteps.Policy(from.Half, to.Half),
        .. ClientSteps.Policy(to.Half, from.Half),
    ];

    /// <summary>The fault of a host that was asked and did not answer.</summary>
    public static Problem NoReportFrom(TraceEnd host, string error) => host.NodeDead
        ? TraceProblems.HostDead.Raise(host.Node, host.Node)
        : TraceProblems.HostSilent.Raise(host.Node, ("", host.Node, error));

    /// <summary>Out of the container, through its host, and on to the underlay.</summary>
    private static IEnumerable<TraceStep> Leave(TraceAnswer from, TraceAnswer to)
    {
        if (from.Half is not { } half)
        {
            yield break;
        }

        yield return half.Client is { } client
            ? ClientSteps.Tunnel(half, client)
            : TraceStep.Of(half.Node, half.Own.Name, Describe(half.Container), EndpointCheck.Container(half) ?? EndpointCheck.Port(half));
        yield return TraceStep.Of(half.Node, $"network {half.Network.Name}", DescribeNetwork(half), EndpointCheck.Peer(half, to.Half));
        if (half.Underlay is { } underlay)
        {
            Problem? fault = UnderlayCheck.Leave(half, to.Half);
            string matter = $"path to {half.Peer.Node}";
            yield return FindDeadHost(matter, fault, to)
                ?? TraceStep.Of(half.Node, matter, UnderlayCheck.Describe(underlay, half.Peer), fault);
        }
    }

    private static IEnumerable<TraceStep> Arrive(TraceAnswer from, TraceAnswer to)
    {
        if ((from.Half ?? to.Half)?.Underlay is not { } underlay)
        {
            yield break;
        }

        Problem? fault = UnderlayCheck.Arrive(from.Half, to.Half);
        if (to.Half is not null || fault is not null)
        {
            string matter = $"path from {from.Node}";
            string seen = $"{(underlay.Tunnel is null ? "VXLAN" : "WireGuard")} packets are accepted";
            yield return FindDeadHost(matter, fault, from, to) ?? TraceStep.Of(to.Node, matter, seen, fault);
        }
    }

    /// <summary>
    /// A fault that follows from silence alone is explained by a dead host. Its remedy would open ports or allow clear
    /// text in vain.
    /// </summary>
    /// <returns>Null if the fault stands.</returns>
    private static TraceStep? FindDeadHost(string matter, Problem? fault, params TraceAnswer[] ends)
    {
        ProblemType[] ofSilence =
        [
            TraceProblems.NoPath, TraceProblems.NoTunnel, TraceProblems.TunnelSilent, TraceProblems.WireGuardLost,
            TraceProblems.VxlanLost, TraceProblems.HostSilent, TraceProblems.SiteSilent,
        ];
        return fault is not null && ofSilence.Contains(fault.Type) && Array.Find(ends, end => end.IsDead) is { } dead
            ? TraceStep.Of(dead.Node, matter, "", TraceProblems.HostDead.Raise(dead.Node, dead.Node))
            : null;
    }

    private static string DescribeNetwork(TraceHalf half)
    {
        string path = half.Overlay.IsDirect ? "without VXLAN" : $"VNI {half.Network.Vni}";
        string bridge = !half.Overlay.IsFast ? "over the bridge" : half.Overlay.IsTcpOnly ? "eBPF fast path for established TCP" : "eBPF fast path";
        string flowCache = half.Overlay is { IsFast: true, HasFlowCache: true } ? ", with the flow cache" : "";
        string tunnel = half.Underlay is { IsTunnelled: true } ? $", the address of {half.Peer.Node} inside the tunnel" : "";
        return half.Underlay is null
            ? half.Peer.Error.Length > 0 ? $"nothing is sent to {half.Peer.Address}" : $"{half.Peer.Address} is on this host, {bridge}"
            : $"{path}, {bridge}{flowCache}; {half.Peer.Address} has {half.Overlay.Neighbour}, which is behind {half.Overlay.Vtep}{tunnel}";
    }

    private static string Describe(TraceContainer container) => string.Create(
        CultureInfo.InvariantCulture,
        $"{container.Interface}, {string.Join(", ", container.Addresses)}, {container.Mac}, MTU {container.Mtu}, process {container.ProcessId}");

    private static IEnumerable<TraceStep> Probes(TraceAnswer from, TraceAnswer to) =>
        new[] { (Own: from.Half, Other: to.Half), (Own: to.Half, Other: from.Half) }
            .Where(pair => pair.Own?.Probe is not null)
            .Select(pair => PingCheck.Evaluate(pair.Own!, pair.Other));

    /// <summary>
    /// Reports hosts that did not respond. This comes after the known faults, as packets need no daemon, and before the pings, as the missing report might explain their
    /// failure.
    /// </summary>
    private static IEnumerable<TraceStep> Missing(params TraceAnswer[] answers)
    {
        string outcome = answers.Any(answer => answer.Half?.Probe?.Full.Milliseconds is not null) ? "the containers reach each other, but " : "";
        bool isUnanswered = answers.Any(answer => answer.Half?.Probe is { Small.Milliseconds: null });
        bool isTunnelled = answers.Any(answer => answer.Half?.Underlay?.IsTunnelled == true);
        return from answer in answers.Where(answer => answer.Half is null).DistinctBy(answer => answer.Node)
               let silent = isTunnelled ? TraceProblems.SiteSilent : TraceProblems.HostSilent
               let fault = silent.Raise(answer.Node, (outcome, host: answer.Node, error: answer.Error))
               select FindDeadHost("its own view", isUnanswered ? fault : null, answer)
                   ?? TraceStep.Of(answer.Node, "its own view", "", fault);
    }
}

/// <summary>The report of one container's host.</summary>
/// <param name="Half">Null if the host did not respond.</param>
/// <param name="Error">Why there is no report.</param>
public sealed record TraceAnswer(string Node, TraceHalf? Half, string Error = "")
{
    /// <summary>There is no report, and membership has declared the host dead.</summary>
    public bool IsDead { get; init; }
}
