using MeshNet.Actors.Driver;
using MeshNet.Contracts;
using MeshNet.Hosting.Configuration;
using MeshNet.Linux.Overlay;

namespace MeshNet.Features.Driver;

public static class DriverFeature
{
    public static readonly Feature Overlays = new(
        host => DriverActor.Feature(
            host.Opened.Add(new OverlayKernel(
                host.Overlays,
                new((ushort)host.Settings.VxlanPort, host.Settings.Driver.IsPolicyDryRun, host.Settings.Driver.HasFastPath)
                {
                    IsBehindNat = host.Settings.AdvertiseExternal is not null,
                },
                host.Warn)),
            new SandboxLocator(host.Engine)),
        new ProblemFeature(
            "Overlays",
            [
                DriverProblems.OverlayPending, DriverProblems.EndpointWithheld, DriverProblems.InterfaceMissing,
                DriverProblems.UnknownLink, DriverProblems.Ipv6Lost, DriverProblems.RuleOverridden,
            ]))
    {
        Question = new("the driver", parts => parts.Of<DriverActor>(), new GetDriverStatus()),
        Status = (report, answers) => report with { Paths = [.. DirectPaths(answers.Driver)], FastPath = FastPath(answers.Driver) },
        Kernel = OverlayObjects.Declare,
    };

    public static readonly Feature Spoofing = new(host =>
    {
        SpoofingFilter filter = new(host.Opened.Add(OverlayHosts.Open(host.Settings)));
        return new(typeof(SpoofingActor), "spoofing", (_, parts) => SpoofingActor.Props(parts.Mesh, filter));
    });

    private static IEnumerable<WayRow> DirectPaths(DriverStatus? driver) =>
        from network in driver?.Networks ?? []
        from peer in network.Direct?.Peers ?? []
        orderby network.Name, peer.Name
        select new WayRow(network.Name, peer.Name, peer.IsReached ? "direct" : "vxlan", peer.Error);

    private static string FastPath(DriverStatus? driver)
    {
        NetworkStatus[] networks = [.. (driver?.Networks ?? []).Where(network => network.FastPathError is not null)];
        ILookup<string, string> slow = networks.Where(network => network.FastPathError!.Length > 0)
            .OrderBy(network => network.Name, StringComparer.Ordinal)
            .ToLookup(network => network.FastPathError!, network => network.Name);
        return networks.Length == 0 ? ""
            : slow.Count == 0 ? "on"
            : slow.Count == 1 && slow.Single().Count() == networks.Length ? $"off, because {slow.Single().Key}"
            : $"on, but {string.Join("; ", slow.Select(reason => $"not on {string.Join(", ", reason)}, because {reason.Key}"))}";
    }
}
