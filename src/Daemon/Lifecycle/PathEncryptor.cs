using MeshNet.Contracts;
using MeshNet.Daemon.Mesh;
using MeshNet.Diagnostics.Probes;
using MeshNet.Protocol.Paths;

namespace MeshNet.Daemon.Lifecycle;

/// <summary>Waits for paths to move into WireGuard, and tells a host that joins how its paths are protected.</summary>
internal sealed class PathEncryptor(MeshPresence presence)
{
    /// <summary>Enough for four handshakes, which WireGuard tries five seconds apart.</summary>
    private static readonly TimeSpan s_testTime = TimeSpan.FromSeconds(25);

    /// <summary>Enough for two.</summary>
    private static readonly TimeSpan s_joinTime = TimeSpan.FromSeconds(12);

    /// <summary>A path across NAT that takes longer is reported as missing so far.</summary>
    private static readonly TimeSpan s_natTime = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    /// <exception cref="ControlException">A tunnel does not work.</exception>
    public async Task<string> EncryptAsync(CancellationToken cancellation)
    {
        string[] failures = await UntilNoneAsync(
            async () => TunnelTest.Failures(await ViewAsync(cancellation)), s_testTime, cancellation);
        if (failures.Length > 0)
        {
            string message = $"some paths stay in clear, because {KernelResult.Summary("; ", [.. failures])}";
            throw ControlException.Conflict(message, RefusalCode.HostUnreachable);
        }

        return "this mesh already encrypts the paths between public addresses";
    }

    /// <summary>Lines that follow a successful join. It waits for the tunnels that replace a plain path, because nothing else has tested their port.</summary>
    /// <param name="timeout">For each answer of the paths actor.</param>
    public async Task<IEnumerable<string>> JoinNotesAsync(TimeSpan timeout)
    {
        Task<string[]> waiting = UntilNoneAsync(() => PathlessAsync(timeout), s_natTime, CancellationToken.None);
        string[] failures = await UntilNoneAsync(() => MissingTunnelsAsync(timeout), s_joinTime, CancellationToken.None);
        await waiting;
        HashSet<string> pathless = [.. await PathlessAsync(timeout)];
        MeshView view = await ViewAsync(CancellationToken.None);
        HostPaths paths = new(view);
        IEnumerable<string> kinds =
            from host in view.Nodes
            where host.Key != view.Self
            let isPlain = paths.IsPlain(view.Self, host.Key)
            // No path leads to this host's own address, which its former identity has.
            where !isPlain || !host.Value.Vtep.Equals(view.Nodes.GetValueOrDefault(view.Self)?.Vtep)
            orderby host.Value.Name
            let kind = isPlain ? "unencrypted" : PathSummary.WireGuard
            group host.Value.Name by pathless.Contains($"{host.Key}") ? "none yet" : kind into same
            orderby same.Key != PathSummary.WireGuard, same.Key descending
            select $"{same.Key} to {Printable.List([.. same])}";
        string advice = pathless.Count > 0 && failures.Length == 0 ? " ('meshnet doctor' says why)" : "";

        string summary = $"paths: {string.Join("; ", kinds)}{advice}";
        return view.Nodes.Count < 2
            ? []
            : [summary, .. failures, .. PrivacyProblems.Of(view).Take(1).Select(problem => $"{problem}")];
    }

    private static async Task<string[]> UntilNoneAsync(Func<Task<IEnumerable<string>>> find, TimeSpan limit, CancellationToken cancellation)
    {
        using CancellationTokenSource late = new(limit);
        while (true)
        {
            string[] found = [.. (await find()).Distinct()];
            if (found.Length == 0 || late.IsCancellationRequested)
            {
                return found;
            }

            await Task.Delay(s_pause, cancellation);
        }
    }

    /// <summary>The ids of the hosts that need a tunnel, and have not answered in one.</summary>
    private async Task<IEnumerable<string>> PathlessAsync(TimeSpan timeout)
    {
        MeshView view = await ViewAsync(CancellationToken.None);
        HostPaths paths = new(view);
        NodeId[] peers = [.. view.Nodes.Keys.Where(host => host != view.Self && !paths.IsPlain(view.Self, host))];
        PathAnswers answers = peers.Length == 0
            ? PathAnswers.None
            : await PathAnswers.GatherAsync(presence.Mesh().Parts, timeout, default);
        return
            from peer in peers
            where answers.Status?.Peers.GetValueOrDefault(peer) is not { IsTunnelled: true, Kind: not PathKind.None }
            select $"{peer}";
    }

    private async Task<IEnumerable<string>> MissingTunnelsAsync(TimeSpan timeout)
    {
        MeshView view = await ViewAsync(CancellationToken.None);
        PathPrivacy privacy = new HostPaths(view).Privacy;
        NodeId[] peers = [.. view.Nodes.Keys.Where(host => host != view.Self && privacy.Forbids(view.Self, host))];
        if (peers.Length == 0)
        {
            return [];
        }

        MembershipView members = await presence.MembersAsync(CancellationToken.None);
        PathAnswers answers = await PathAnswers.GatherAsync(presence.Mesh().Parts, timeout, CancellationToken.None);
        return
            from peer in peers
            let path = answers.Status?.Peers.GetValueOrDefault(peer)
            where members.Members.GetValueOrDefault(peer)?.Status == MemberStatus.Alive && path is not { IsTunnelled: true, Kind: not PathKind.None }
            select $"containers cannot reach those on {view.Nodes[peer].Name}: {(path is { Error.Length: > 0 } ? path.Error : "the tunnel is not set up yet")}";
    }

    private Task<MeshView> ViewAsync(CancellationToken cancellation) => presence.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
}
