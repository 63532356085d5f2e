using MeshNet.Actors.HostSubnets;
using MeshNet.Actors.MeshNode;
using MeshNet.Linux.Plans;

namespace MeshNet.Features.HostSubnets;

public static class HostSubnetsFeature
{
    public static readonly Feature Routes = new(_ => HostSubnetsActor.Feature(new HostRoutes()));

    public static readonly Feature Reserved = new(_ =>
        FeatureActor.Of("reserved-subnets", (_, parts) => new ReservedSubnetsActor(new HostRoutes(), parts.Mesh)))
    {
        Kernel = () =>
        [
            new(KernelPlace.Host, DeclaredKind.Routing, "throw * tos 0xfc", "subnets in Docker's address pools")
            {
                RemoveRouting = (netlink, result) => netlink.Placeholders.Ensure([], result),
            },
        ],
    };
}
