using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Paths;
using MeshNet.Contracts;
using MeshNet.Hosting.Configuration;
using MeshNet.Linux.WireGuard;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Features.Paths;

public static class PathsFeature
{
    public static readonly Feature Paths = new(
        Open,
        new ProblemFeature("Dropped packets", [DataPathProblems.VxlanBlocked, DataPathProblems.DirectBlocked, DataPathProblems.Spoofing]),
        new ProblemFeature("Paths in clear", [PrivacyProblems.PathInClear]),
        new ProblemFeature("Hosts behind NAT", [MemberProblems.NoOpenHost, PathProblems.NoPath]))
    {
        Status = (report, answers) => report with { NarrowPaths = answers.View is { } view ? [.. NarrowPaths(view)] : [] },
        Kernel = TunnelObjects.Declare,
    };

    private static FeatureActor Open(HostResources host)
    {
        MeshNetSettings settings = host.Settings;
        TunnelKernel tunnel = new(host.Overlays.Tunnel, (ushort)settings.Tunnel.Port, isTranslated: settings.AdvertiseExternal is not null);
        return PathsActor.Feature(
            tunnel, new PathProbes(host.Opened.Add(OverlayHosts.Open(settings)), settings.VxlanPort));
    }

    private static IEnumerable<NarrowPathRow> NarrowPaths(MeshView view) =>
        new MeshMtus(view).NarrowPeers().Select(path => new NarrowPathRow(view.Nodes[path.Key].Name, path.Value)).OrderBy(path => path.Host, StringComparer.Ordinal);
}
