using MeshNet.Actors.Policy;
using MeshNet.Linux.Overlay;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Policy;

internal sealed class PolicyCounters(OverlayHost host) : IPolicyCounters
{
    public ImmutableArray<InboundCount> Take(NetworkId network)
    {
        using OverlayNetwork overlay = host.Open(network.ToString());
        return overlay.TakeCounts();
    }
}
