using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Checks the underlay path between two hosts, one direction at a time.</summary>
internal static class UnderlayCheck
{
    public static string Describe(TraceUnderlay underlay, TraceStation peer)
    {
        string gateway = underlay.Gateway.Length > 0 ? $" via {underlay.Gateway}" : "";
        string size = underlay.PacketBytesMax is { } bytes ? $"packets of {bytes} bytes pass" : "it answers no pings";
        string tunnel = underlay.Tunnel switch
        {
            null => underlay.IsTunnelled ? "" : "; unencrypted",
            { Agreed: { } time } => string.Create(CultureInfo.InvariantCulture, $"; encrypted, last handshake at {time:T}"),
            _ => "; encrypted, no handshake yet",
        };
        string path = $"{underlay.Path}";
        return underlay.IsTunnelled ? $"{(path.Length > 0 ? path : "inside WireGuard")}{tunnel}"
            : $"{underlay.Source} to {underlay.VtepOf(peer)} over {underlay.Interface}{gateway}; {size}{tunnel}{(path.Length > 0 ? $"; {path}" : "")}";
    }

    /// <summary>Finds a fault on the sending host.</summary>
    /// <param name="half">The sending host's report.</param>
    /// <param name="other">Null if the other host did not respond.</param>
    public static Problem? Leave(TraceHalf half, TraceHalf? other)
    {
        TraceUnderlay underlay = half.Underlay!;
        string host = half.Node, peer = underlay.IsTunnelled ? half.Peer.Node : $"{half.Peer.Node} ({underlay.VtepOf(half.Peer)})";
        return underlay switch
        {
            { Path: { Kind: PathSummary.None } path } when half.Probe?.Small.Milliseconds is null => TraceProblems.NoPath.Raise(host, (host, peer, advice: path.Error)),
            { DownInterface.Length: > 0 } => TraceProblems.UnderlayDown.Raise(host, (link: underlay.DownInterface, host, address: underlay.Vtep)),
            { Interface: "", Detour.Length: > 0 } => TraceProblems.RouteRejects.Raise(host, (host, peer, command: ShellCommand.Words(underlay.Detour))),
            { Interface: "" } => TraceProblems.NoHostRoute.Raise(host, (host, peer)),
            { Tunnel.Answers: null } => TraceProblems.NoTunnel.Raise(host, (host, peer, other: half.Peer.Node)),
            { LetsOut: false } => TraceProblems.HostFirewallOutbound.Raise(
                host, (host, port: underlay.VxlanPort, peer, command: FirewallRemedy.ForLeaving(underlay.Rules, "", underlay.VtepOf(half.Peer), underlay.VxlanPort))),
            // Arrive reports this, at the receiving host.
            _ when DropsAll(half) || DropsAll(other) => null,
            { PacketBytesMax: null, Paths.Stream: false, Detour.Length: > 0 } =>
                TraceProblems.RouteOverrides.Raise(host, (peer, host, command: ShellCommand.Words(underlay.Detour))),
            { PacketBytesMax: null, Paths.Stream: false, FixedNeighbour.Length: > 0 } =>
                TraceProblems.StaticNextHop.Raise(host, (peer, host, command: ShellCommand.Words(underlay.FixedNeighbour))),
            { PacketBytesMax: null, Paths.Stream: false } => TraceProblems.HostUnreachable.Raise(host, (peer, host, other: half.Peer.Node)),
            { PacketBytesMax: { } bytes } when bytes < underlay.PacketBytesWanted =>
                DoctorProblems.NarrowPath.Raise(host, (wanted: underlay.PacketBytesWanted, host: peer, bytes, advice: PathProblems.NarrowPathRemedy($"{bytes}"))),
            _ => null,
        };
    }

    /// <summary>Finds a fault on the receiving host, from either host's report.</summary>
    /// <param name="from">The sender's report; null if it did not respond.</param>
    /// <param name="to">The receiver's report, or null.</param>
    public static Problem? Arrive(TraceHalf? from, TraceHalf? to)
    {
        (string peer, string address) = from is null ? (to!.Peer.Node, to.Underlay!.VtepOf(to.Peer)) : (from.Node, from.Underlay!.Vtep);
        string host = to?.Node ?? from!.Peer.Node;
        if (to?.Underlay is { LetsPeerIn: false, Tunnel: null })
        {
            return TraceProblems.SenderRefused.Raise(host, (host, peer, address));
        }

        if (DropsAll(to))
        {
            return TraceProblems.HostFirewallInbound.Raise(host, (host, peer, address, command: FirewallRemedy.ForArriving(to!.Underlay!.Rules, "", address)));
        }

        TraceHalf report = from ?? to!;
        int port = report.Underlay!.VxlanPort;
        bool isTunnelSilent = report is { Underlay.Tunnel.Answers: false, Probe.Small.Milliseconds: null };
        if (report.Underlay.IsTunnelled)
        {
            return isTunnelSilent ? TraceProblems.TunnelSilent.Raise(host, (peer: report.Peer.Node, host: report.Node)) : null;
        }

        // A ping through WireGuard needs both directions, so which of them is closed is not known.
        bool isEncrypted = report.Underlay.Tunnel is not null;
        bool isLost = isEncrypted ? isTunnelSilent : from?.Underlay?.Paths is { VxlanOut: false } || to?.Underlay?.Paths is { Stream: true, VxlanIn: false };
        return !isLost ? null
            : (isEncrypted ? TraceProblems.WireGuardLost : TraceProblems.VxlanLost)
                .Raise(host, (port, peer, host, command: FirewallRemedy.ForArriving(to?.Underlay?.Rules, "", address, port)));
    }

    /// <summary>Echo replies reach the host's interface but not its sockets.</summary>
    private static bool DropsAll(TraceHalf? half) =>
        half?.Underlay is { PacketBytesMax: null, Paths.Stream: false, Heard.WasAnswered: true };
}
