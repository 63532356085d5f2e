using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transit;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Transit;

namespace MeshNet.Features.Transit;

public static class TransitFeature
{
    public static readonly Feature Links = new(Open) { Kernel = TransitObjects.Declare };

    private static FeatureActor Open(HostResources host)
    {
        TransitKernel kernel = new(new TransitLinks(host.Overlays), host.Gateway.Namespace, (ushort)host.Settings.VxlanPort);
        return FeatureActor.Of("transit", (_, parts) => new TransitActor(kernel, parts.Mesh));
    }

    private sealed class TransitKernel(TransitLinks links, NetworkNamespace host, ushort vxlanPort) : ITransitKernel
    {
        public bool ForwardsIpv6() => GatewaySwitches.HasIpv6(host) && GatewaySwitches.IsForwardingIpv6(host);

        public KernelResult Reconcile(TransitPlan plan) => links.Ensure(plan, vxlanPort);

        public KernelResult Remove() => links.Remove();

        public IDisposable WatchSettings(Action changed) => links.WatchSettings(changed);
    }
}
