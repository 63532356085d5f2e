using MeshNet.Actors.HostSubnets;

namespace MeshNet.Features.HostSubnets;

public static class HostSubnetsFeature
{
    public static readonly Feature Routes = new(_ => HostSubnetsActor.Feature(new HostRoutes()));
}
