using MeshNet.Actors.HostSubnets;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.HostSubnets;

internal static class HostSubnetsFeature
{
    public static readonly Feature Routes = new(_ => HostSubnetsActor.Feature(new HostRoutes()));
}
