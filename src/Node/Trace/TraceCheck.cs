using MeshNet.Node.Contracts;
using MeshNet.Node.Doctor;

namespace MeshNet.Node.Trace;

/// <summary>Judges a way by what the hosts at its two ends say, in the order in which a packet takes it: there, and back.</summary>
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
    ];

    /// <summary>Out of the container, through its host, and on to the underlay.</summary>
    private static IEnumerable<TraceStep> Leave(TraceAnswer from, TraceAnswer to)
    {
        if (from.Half is not { } half)
        {
            yield break;
        }

        yield return new(half.Node, half.Own.Name, Describe(half.Container), EndpointCheck.Container(half) ?? EndpointCheck.Port(half));
        yield return new(half.Node, $"network {half.Network.Name}", DescribeNetwork(half), EndpointCheck.Peer(half, to.Half));
        if (half.Underlay is { } underlay)
        {
            yield return new(half.Node, $"way to {half.Peer.Node}", UnderlayCheck.Describe(underlay, half.Peer), UnderlayCheck.Leave(half, to.Half));
        }
    }

    private static IEnumerable<TraceStep> Arrive(TraceAnswer from, TraceAnswer to)
    {
        if ((from.Half ?? to.Half)?.Underlay is not { } underlay)
        {
            yield break;
        }

        Finding? fault = UnderlayCheck.Arrive(from.Half, to.Half);
        if (to.Half is not null || fault is not null)
        {
            yield return new(to.Node, $"way from {from.Node}", $"{(underlay.Tunnel is null ? "VXLAN" : "WireGuard")} packets are let in", fault);
        }
    }

    private static string DescribeNetwork(TraceHalf half)
    {
        string path = half.Overlay.IsDirect ? "without VXLAN" : $"VNI {half.Network.Vni}";
        string bridge = !half.Overlay.IsFast ? "over the bridge" : half.Overlay.IsTcpOnly ? "established TCP past the bridge" : "past the bridge";
        string flowCache = half.Overlay is { IsFast: true, HasFlowCache: true } ? ", with the shortcut" : "";
        return half.Underlay is null
            ? $"{half.Peer.Address} is on this host, {bridge}"
            : $"{path}, {bridge}{flowCache}; {half.Peer.Address} has {half.Overlay.Neighbour}, which is behind {half.Overlay.Vtep}";
    }

    private static string Describe(TraceContainer container) => string.Create(
        CultureInfo.InvariantCulture,
        $"{container.Interface}, {string.Join(", ", container.Addresses)}, {container.Mac}, MTU {container.Mtu}, process {container.ProcessId}");

    private static IEnumerable<TraceStep> Probes(TraceAnswer from, TraceAnswer to) =>
        new[] { (Own: from.Half, Other: to.Half), (Own: to.Half, Other: from.Half) }
            .Where(pair => pair.Own?.Probe is not null)
            .Select(pair => PingCheck.Evaluate(pair.Own!, pair.Other));

    /// <summary>After all that is known to be wrong, since packets need no daemon; before the pings, whose failure it may hide the reason of.</summary>
    private static IEnumerable<TraceStep> Missing(TraceAnswer from, TraceAnswer to)
    {
        string heard = new[] { from, to }.Any(answer => answer.Half?.Probe?.Full.Milliseconds is not null) ? "the containers hear each other, but " : "";
        return new[] { from, to }.Where(answer => answer.Half is null).DistinctBy(answer => answer.Node)
            .Select(answer => new TraceStep(
                answer.Node, "its own view", "", new($"{heard}{answer.Node} did not say what it has: {answer.Error}", EndpointCheck.Restart)));
    }
}

/// <summary>What the host of one of the containers said.</summary>
/// <param name="Half">Null when it said nothing.</param>
/// <param name="Error">Why not, as a sentence.</param>
public sealed record TraceAnswer(string Node, TraceHalf? Half, string Error = "");

/// <summary>A part of the way.</summary>
/// <param name="Node">The host that it is on, where its fault is mended.</param>
/// <param name="Matter">Such as "way to web".</param>
/// <param name="Seen">What is there.</param>
/// <param name="Fault">Null when it is as it should be.</param>
public sealed record TraceStep(string Node, string Matter, string Seen, Finding? Fault);
