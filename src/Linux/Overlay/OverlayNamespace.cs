using MeshNet.Linux.Devices;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.OverlayRules;

namespace MeshNet.Linux.Overlay;

/// <summary>The hidden namespace of one overlay, with the parts that work in it.</summary>
internal sealed class OverlayNamespace(MountedNamespace mounted) : IDisposable
{
    private readonly MountedNamespace _mounted = mounted;
    private Announcer? _announcer;
    private SpoofingTable? _spoofing;
    private PolicyTable? _policy;
    private MulticastSnooping? _multicast;
    private OverlayFastPath? _fastPath;

    public NetworkNamespace Namespace => _mounted.Namespace;

    public RoutingNetlink Netlink => _mounted.Netlink;

    public Announcer Announcer => _announcer ??= Announcer.Open(Namespace);

    public SpoofingTable Spoofing => _spoofing ??= new(Namespace, Netlink.Links);

    public PolicyTable Policy => _policy ??= new(Namespace, Netlink.Links);

    public MulticastSnooping Multicast => _multicast ??= new(Namespace, Netlink);

    public OverlayFastPath FastPath => _fastPath ??= new(Namespace, Netlink);

    /// <summary>Null when there is none.</summary>
    public static OverlayNamespace? TryOpen(string path) =>
        MountedNamespace.TryOpen(path) is { } found ? new(found) : null;

    /// <inheritdoc cref="MountedNamespace.Ensure"/>
    public static OverlayNamespace Ensure(OverlayNamespace? held, string path, KernelResult result)
    {
        MountedNamespace present = MountedNamespace.Ensure(held?._mounted, path, result);
        return held ?? new(present);
    }

    public void Dispose()
    {
        _announcer?.Dispose();
        _fastPath?.Dispose();
        _mounted.Dispose();
    }
}
