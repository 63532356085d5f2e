using MeshNet.Actors.Driver;
using MeshNet.Linux.Overlay;

namespace MeshNet.Features.Driver;

/// <inheritdoc cref="ISpoofingFilter"/>
/// <param name="host">Disposed by the caller.</param>
public sealed class SpoofingFilter(OverlayHost host) : ISpoofingFilter
{
    public ImmutableArray<NetworkId> Overlays() => [.. OverlayKernel.List(host)];

    public ImmutableSortedDictionary<string, TimeSpan> SpoofingPorts(NetworkId network)
    {
        using OverlayNetwork overlay = host.Open(network.ToString());
        return overlay.SpoofingPorts();
    }
}
