using MeshNet.Linux.Edges;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Reset;

/// <summary>Removes MeshNet's own namespaces, and with them every object that is declared inside.</summary>
public static class OverlayCleanup
{
    /// <summary>A failure is reported in the result, and the remaining namespaces are still removed.</summary>
    public static KernelResult RemoveAll(OverlayHost host)
    {
        KernelResult result = new();
        foreach (string name in host.ListNetworks())
        {
            Remove($"overlay {name}", () =>
            {
                using OverlayNetwork network = host.Open(name);
                network.Delete();
            });
        }

        result.TryEdit(KernelObject.Link, "tunnel", () => host.Tunnel.Delete() ? "removed the tunnel of encrypted overlays" : null);
        result.TryEdit(KernelObject.Link, "clients", () => host.Clients.Delete() ? "removed the namespace of WireGuard clients" : null);
        using EdgeTunnels edges = new(host);
        result.Add(edges.Remove());
        if (Directory.Exists(host.NamespaceDirectory) && !Directory.EnumerateFileSystemEntries(host.NamespaceDirectory).Any())
        {
            Remove($"directory {host.NamespaceDirectory}", () => Directory.Delete(host.NamespaceDirectory));
        }

        return result;

        void Remove(string what, Action removal)
        {
            try
            {
                removal();
                result.Edited($"removed {what}");
            }
            catch (Exception exception)
            {
                result.Failed(KernelObject.Overlay, what, $"not removed {what}: {exception.Message}");
            }
        }
    }
}
