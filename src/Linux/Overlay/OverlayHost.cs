using MeshNet.Linux.Clients;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Host;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.WireGuard;

namespace MeshNet.Linux.Overlay;

/// <summary>The host side of all overlays: the namespace with their UDP sockets and the veth ends that Docker has yet to move.</summary>
public sealed class OverlayHost : IHostNamespace, IDisposable
{
    /// <param name="hostNamespace">The host's network namespace; this object disposes of it.</param>
    /// <param name="namespaceDirectory">Where the namespaces of the overlays are mounted.</param>
    /// <param name="wireGuard">For encrypted overlays; null: the kernel's.</param>
    /// <param name="tunnelDevice">The WireGuard device's name.</param>
    public OverlayHost(
        NetworkNamespace hostNamespace,
        string namespaceDirectory = OverlayNames.NamespaceDirectory,
        IWireGuard? wireGuard = null,
        string tunnelDevice = TunnelEnd.Device)
    {
        Namespace = hostNamespace;
        NamespaceDirectory = namespaceDirectory;
        Netlink = RoutingNetlink.Open(hostNamespace);
        WireGuard = wireGuard ?? new KernelWireGuard();
        Tunnel = new TunnelEnd(this, WireGuard, tunnelDevice);
        Clients = new ClientGateway(this, WireGuard);
    }

    public string NamespaceDirectory { get; }

    /// <summary>The host's own links, addresses and routes.</summary>
    public RoutingNetlink Netlink { get; }

    public NetworkNamespace Namespace { get; }

    public IWireGuard WireGuard { get; }

    /// <summary>The underlay of encrypted overlays.</summary>
    public TunnelEnd Tunnel { get; }

    public ClientGateway Clients { get; }

    public PeerRedirect PeerRedirect { get; internal set; } = PeerRedirect.OfThisKernel;

    /// <summary>The host that the calling thread is on.</summary>
    public static OverlayHost OpenCurrent() => new(NetworkNamespace.OpenCurrent());

    /// <summary>The names of the overlays that this host has a namespace for, sorted.</summary>
    public IReadOnlyList<string> ListNetworks() => Directory.Exists(NamespaceDirectory)
        ? [.. Directory.GetFiles(NamespaceDirectory).Select(path => Path.GetFileName(path)).Except([TunnelEnd.Device, ClientGateway.Device])
            .Where(name => !name.StartsWith(OverlayNames.EdgeDevicePrefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)]
        : [];

    /// <summary>A handle on the overlay of that name. Opening it creates nothing.</summary>
    /// <param name="name">1 to 64 letters, digits, '.', '_' or '-', beginning with a letter or digit: its namespace's file.</param>
    public OverlayNetwork Open(string name) => new(this, name);

    public void Dispose()
    {
        Tunnel.Dispose();
        Clients.Dispose();
        Netlink.Dispose();
        Namespace.Dispose();
    }
}
