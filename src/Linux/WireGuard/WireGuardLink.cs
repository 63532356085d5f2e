using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.WireGuard;

internal static class WireGuardLink
{
    /// <param name="socket">The namespace of the device's UDP socket.</param>
    /// <param name="inside">The device's namespace; null for the same.</param>
    public static PlannedLink Plan(
        IWireGuard wireGuard, string name, int mtu, NetworkNamespace socket, NetworkNamespace? inside = null)
    {
        NewLink template = new() { Name = name, Mtu = mtu, Group = OverlayNames.LinkGroup, Namespace = inside };
        return new(name) { Create = Create, IsOutdated = IsOutdated, Mtu = mtu };

        // The settings may have selected the other implementation, whose device stays until this one can be made.
        bool IsOutdated(Link present)
        {
            if (present.Kind == wireGuard.Kind && present.Group == template.Group)
            {
                return false;
            }

            RequireWireGuard();
            return true;
        }

        void Create()
        {
            RequireWireGuard();
            wireGuard.Create(socket, template);
        }

        void RequireWireGuard()
        {
            if (wireGuard.FindError() is { } error)
            {
                throw new IOException(error);
            }
        }
    }
}
