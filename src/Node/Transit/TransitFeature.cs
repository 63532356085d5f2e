using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transit;
using MeshNet.Linux.Transit;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Transit;

internal static class TransitFeature
{
    public static readonly Feature Links = new(Open);

    private static FeatureActor Open(HostResources host)
    {
        TransitKernel kernel = new(new TransitLinks(host.Overlays), (ushort)host.Settings.VxlanPort);
        return FeatureActor.Of("transit", (_, parts) => new TransitActor(kernel, parts.Mesh));
    }

    private sealed class TransitKernel(TransitLinks links, ushort vxlanPort) : ITransitKernel
    {
        public KernelResult Reconcile(TransitPlan plan) => links.Ensure(plan, vxlanPort);

        public KernelResult Remove() => links.Remove();
    }
}
