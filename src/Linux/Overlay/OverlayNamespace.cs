using MeshNet.Linux.FastPath;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.OverlayRules;

namespace MeshNet.Linux.Overlay;

/// <summary>The hidden namespace of one overlay, held open, and a netlink socket in it.</summary>
internal sealed class OverlayNamespace : IDisposable
{
    private readonly string _path;
    private readonly NetworkNamespace _namespace;
    private Announcer? _announcer;
    private SpoofingTable? _spoofing;
    private PolicyTable? _policy;
    private MulticastSnooping? _multicast;
    private OverlayFastPath? _fastPath;

    private OverlayNamespace(string path, NetworkNamespace networkNamespace)
    {
        _path = path;
        _namespace = networkNamespace;
        Netlink = RoutingNetlink.Open(networkNamespace);
    }

    public NetworkNamespace Namespace => _namespace;

    public RoutingNetlink Netlink { get; }

    public Announcer Announcer => _announcer ??= Announcer.Open(_namespace);

    public SpoofingTable Spoofing => _spoofing ??= new(_namespace, Netlink.Links);

    public PolicyTable Policy => _policy ??= new(_namespace, Netlink.Links);

    public MulticastSnooping Multicast => _multicast ??= new(_namespace, Netlink);

    public OverlayFastPath FastPath => _fastPath ??= new(_namespace, Netlink);

    /// <summary>Null when there is none.</summary>
    public static OverlayNamespace? TryOpen(string path) =>
        NamespaceFile.IsNamespace(path) ? new OverlayNamespace(path, NetworkNamespace.Open(path)) : null;

    /// <summary>Adopts or creates the namespace at a path, and mounts it again if its file was removed.</summary>
    /// <param name="held">The caller's handle, if it has one.</param>
    public static OverlayNamespace Ensure(OverlayNamespace? held, string path, KernelResult result)
    {
        result.Edited(held?.Restore() == true ? $"mounted namespace {path} again" : null);
        if ((held ?? TryOpen(path)) is { } existing)
        {
            return existing;
        }

        NetworkNamespace created = NamespaceFile.Create(path);
        created.Run(DisableLinkLocalAddresses);
        result.Edited($"created namespace {path}");
        return new(path, created);
    }

    /// <summary>Remounts the namespace if its file was removed. Our handle keeps it, and its containers' links, alive.</summary>
    /// <returns>True when that was needed.</returns>
    private bool Restore()
    {
        if (NamespaceFile.IsNamespace(_path))
        {
            using NetworkNamespace mounted = NetworkNamespace.Open(_path);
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
        _announcer?.Dispose();
        _fastPath?.Dispose();
        Netlink.Dispose();
        _namespace.Dispose();
    }

    /// <summary>Bridge and VXLAN get no link-local addresses, whose traffic would reach every host of the overlay.</summary>
    private static void DisableLinkLocalAddresses()
    {
        const string mode = "/proc/sys/net/ipv6/conf/default/addr_gen_mode";
        // Absent where the kernel was booted without IPv6.
        if (File.Exists(mode))
        {
            File.WriteAllText(mode, "1");
        }
    }
}
