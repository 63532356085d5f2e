using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.WireGuard;
using MeshNet.Node.Configuration;

namespace MeshNet.Node.Driver;

/// <summary>Opens the host side of all overlays according to the settings.</summary>
internal static class OverlayHosts
{
    public static OverlayHost Open(MeshNetSettings settings) => new(
        NetworkNamespace.OpenCurrent(), Path.Combine(settings.RunDirectory, "netns"), settings.Tunnel.UsesProgram ? new ProgramWireGuard() : null);
}
