using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.Devices;

/// <summary>A namespace of ours that is mounted on a file, held open, and a netlink socket in it.</summary>
internal sealed class MountedNamespace : IDisposable
{
    private readonly string _path;
    private readonly NetworkNamespace _namespace;

    private MountedNamespace(string path, NetworkNamespace networkNamespace)
    {
        _path = path;
        _namespace = networkNamespace;
        Netlink = RoutingNetlink.Open(networkNamespace);
    }

    public NetworkNamespace Namespace => _namespace;

    public RoutingNetlink Netlink { get; }

    /// <summary>Null when there is none.</summary>
    public static MountedNamespace? TryOpen(string path) =>
        NamespaceFile.TryOpen(path) is { } found ? new(path, found) : null;

    /// <summary>Adopts or creates the namespace at a path, and mounts it again if its file was removed.</summary>
    /// <param name="held">The caller's handle, if it has one.</param>
    public static MountedNamespace Ensure(MountedNamespace? held, string path, KernelResult result)
    {
        result.Edited(held?.Restore() == true ? $"mounted namespace {path} again" : null);
        if ((held ?? TryOpen(path)) is { } existing)
        {
            return existing;
        }

        MountedNamespace created = new(path, NamespaceFile.Create(path));

        // The traffic of a bridge's or VXLAN device's link-local address would reach every host of an overlay.
        PlanDiffer.Apply(created.Netlink, new(), new() { Sysctls = [InterfaceIpv6.NoLinkLocal("default")] });
        result.Edited($"created namespace {path}");
        return created;
    }

    /// <summary>Remounts the namespace if its file was removed. Our handle keeps it, and its containers' links, alive.</summary>
    /// <returns>True when that was needed.</returns>
    private bool Restore()
    {
        using NetworkNamespace? mounted = NamespaceFile.TryOpen(_path);
        if (mounted is not null)
        {
            if (mounted.Inode == _namespace.Inode)
            {
                return false;
            }

            NamespaceFile.Delete(_path);
        }
        NamespaceFile.Keep(_namespace, _path);
        return true;
    }

    public void Dispose()
    {
        Netlink.Dispose();
        _namespace.Dispose();
    }
}
