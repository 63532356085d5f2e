using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Daemon.Api;

/// <summary>Resolves the ends of a trace, and marks those whose host counts as dead.</summary>
internal static class TraceEndsQuery
{
    /// <exception cref="ControlException">A name stands for nothing that can be traced.</exception>
    public static async Task<TraceEnds> FindAsync(
        IMeshControl control, string from, string to, CancellationToken cancellation)
    {
        MeshView view = await control.ViewAsync(cancellation);
        TraceEnds ends = TraceSearch.FindEnds(view, from, to, DaemonFeature.TracesOf(control.Features));
        MembershipView members = await control.MembersAsync(cancellation);
        HashSet<string> dead =
            [.. members.Members.Values.Where(one => one.Status == MemberStatus.Dead).Select(one => $"{one.Id}")];
        return ends with
        {
            From = Mark(ends.From),
            To = Mark(ends.To),
            Replicas = ends.Replicas?.Select(Mark).ToArray(),
            VirtualIp = ends.VirtualIp is { } vip ? vip with { Backends = [.. vip.Backends.Select(Mark)] } : null,
        };

        TraceEnd Mark(TraceEnd end) => end with { NodeDead = dead.Contains(end.NodeId) };
    }
}
