using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Firewall;

/// <summary>The host side of the gateway bridges: its network namespace and the tools that work on it.</summary>
/// <param name="hostNamespace">The host's network namespace; owned and disposed by this object.</param>
/// <param name="iptables">Works on the same namespace.</param>
/// <param name="directory">Where leases are stored: on a file system that a reboot clears, since a reboot stops the containers.</param>
public sealed class GatewayHost(NetworkNamespace hostNamespace, IptablesCommand iptables, string directory) : IDisposable
{
    public NetworkNamespace Namespace { get; } = hostNamespace;

    public RoutingNetlink Netlink { get; } = RoutingNetlink.Open(hostNamespace);

    public IptablesCommand Iptables { get; } = iptables.With(new IptablesCache(hostNamespace));

    public string Directory { get; } = directory;

    /// <summary>Called, from any thread, with errors that occur after an operation has returned.</summary>
    public Action<Problem> Warn { get; init; } = _ => { };

    /// <summary>The file of an overlay's namespace, which is in the same run directory as the leases.</summary>
    public string OverlayPath(NetworkId network) =>
        Path.Combine(Path.GetDirectoryName(Directory)!, Path.GetFileName(OverlayNames.NamespaceDirectory), $"{network}");

    /// <summary>Opens the calling thread's network namespace as the host.</summary>
    /// <param name="runDirectory">Such as /run/meshnet.</param>
    public static GatewayHost OpenCurrent(string runDirectory) =>
        new(NetworkNamespace.OpenCurrent(), new IptablesCommand(), Path.Combine(runDirectory, "egress"));

    public void Dispose()
    {
        Netlink.Dispose();
        Namespace.Dispose();
    }
}
