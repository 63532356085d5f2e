using MeshNet.Linux.Addresses;
using MeshNet.Linux.Bpf;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.RtNetlink;

/// <summary>All typed operations over one socket: one network namespace as the kernel shows it to us.</summary>
public sealed class RoutingNetlink : IDisposable
{
    private readonly NetlinkSocket _socket;
    private readonly NetworkNamespace? _namespace;

    private RoutingNetlink(NetlinkSocket socket, NetworkNamespace? inside)
    {
        _socket = socket;
        _namespace = inside;
        Links = new LinkOperations(socket);
        Addresses = new AddressOperations(socket);
        Routes = new RouteOperations(socket);
        Placeholders = new PlaceholderRoutes(socket);
        Rules = new RuleOperations(socket);
        Neighbours = new NeighbourOperations(socket);
        Fdb = new FdbOperations(socket);
        Groups = new GroupOperations(socket);
        Namespaces = new NamespaceOperations(socket);
        Clsact = new ClsactHook(socket);
    }

    public LinkOperations Links { get; }

    public AddressOperations Addresses { get; }

    public RouteOperations Routes { get; }

    public PlaceholderRoutes Placeholders { get; }

    public NeighbourOperations Neighbours { get; }

    public FdbOperations Fdb { get; }

    public GroupOperations Groups { get; }

    public NamespaceOperations Namespaces { get; }

    /// <summary>The namespace that this was opened for, which its opener must keep open.</summary>
    internal NetworkNamespace Namespace =>
        _namespace ?? throw new InvalidOperationException("the netlink socket was opened without a namespace");

    internal RuleOperations Rules { get; }

    internal ClsactHook Clsact { get; }

    /// <summary>The calling thread's network namespace.</summary>
    public static RoutingNetlink Open() => new(NetlinkSocket.Open(), null);

    public static RoutingNetlink Open(NetworkNamespace networkNamespace) =>
        new(NetlinkSocket.Open(networkNamespace), networkNamespace);

    /// <summary>This namespace's end of a veth; null if the veth ends elsewhere.</summary>
    /// <param name="end">A link in <paramref name="other"/>.</param>
    public Link? FindPeer(Link end, NetworkNamespace other) =>
        end is { Kind: "veth", PeerIndex: > 0 }
        && Links.Find(end.PeerIndex.Value) is { PeerNamespaceId: { } id } peer
        && peer.PeerIndex == end.Index
        && id == Namespaces.Find(other)
            ? peer
            : null;

    public void Dispose() => _socket.Dispose();
}
