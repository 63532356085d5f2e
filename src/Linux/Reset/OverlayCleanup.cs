using MeshNet.Linux.FastPath;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Transit;

namespace MeshNet.Linux.Reset;

/// <summary>Removes every overlay from a host without any record of what was made: by names and marks alone.</summary>
public static class OverlayCleanup
{
    /// <summary>Removes all namespaces in the host's directory, and all our links and routes of narrow paths in the host's namespace. Everything is tried.</summary>
    /// <param name="prefix">What the names of the links to remove begin with.</param>
    public static KernelResult RemoveAll(OverlayHost host, string prefix = OverlayNames.LinkPrefix)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        KernelResult result = new();
        foreach (string name in host.ListNetworks())
        {
            Remove($"overlay {name}", () =>
            {
                using OverlayNetwork network = host.Open(name);
                network.Delete();
            });
        }

        result.Add(new TransitLinks(host).Remove());
        result.TryEdit(KernelObject.Link, "tunnel", () => host.Tunnel.Delete() ? "removed the tunnel of encrypted overlays" : null);
        result.TryEdit(KernelObject.Link, "clients", () => host.Clients.Delete() ? "removed the namespace of WireGuard clients" : null);
        foreach (Link link in host.Netlink.Links.List().Where(link => OverlayNames.IsOurs(link, prefix)))
        {
            Remove($"link {link.Name}", () => host.Netlink.Links.Delete(link.Index));
        }

        result.Try(KernelObject.Entry, "routes", () => result.Add(new NarrowRoutes(host.Netlink).Remove()));

        // The flow cache's veths may have been deleted with their namespaces.
        result.Try(KernelObject.Link, "eBPF", () => FlowCache.Release(host));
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
