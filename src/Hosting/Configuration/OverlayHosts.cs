using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Hosting.Configuration;

/// <summary>Opens the host side of all overlays according to the settings.</summary>
public static class OverlayHosts
{
    public static OverlayHost Open(MeshNetSettings settings) => new(
        NetworkNamespace.OpenCurrent(), NamespaceDirectory(settings), settings.Tunnel.UsesProgram ? new ProgramWireGuard() : null);

    public static string NamespaceDirectory(MeshNetSettings settings) => Path.Combine(settings.RunDirectory, "netns");
}
