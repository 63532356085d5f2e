using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Devices;

/// <summary>The host's network namespace, as the parts of the data path share it.</summary>
public interface IHostNamespace
{
    NetworkNamespace Namespace { get; }

    RoutingNetlink Netlink { get; }

    /// <summary>Where MeshNet's own namespaces are mounted.</summary>
    string NamespaceDirectory { get; }

    PeerRedirect PeerRedirect { get; }
}
