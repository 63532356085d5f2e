using System.Net.Sockets;

namespace MeshNet.Messages;

/// <summary>
/// The addresses that transit and ingress use in a host's own namespace, for one address family. All are in the
/// reserved range 240.0.0.0/4, or end in such an address.
/// </summary>
public sealed class TransitAddresses
{
    public static readonly TransitAddresses V4 = new(AddressFamily.InterNetwork, "ip");
    public static readonly TransitAddresses V6 = new(AddressFamily.InterNetworkV6, "ip6");

    private static readonly uint ReturnPathsStart = Ipv4.ToUnit(ReservedRange.ReturnPaths.BaseAddress);
    private static readonly uint ContainersStart = Ipv4.ToUnit(ReservedRange.IngressLinks.BaseAddress);

    private TransitAddresses(AddressFamily family, string keyword)
    {
        Family = family;
        Keyword = keyword;
    }

    public AddressFamily Family { get; }

    /// <summary>What nftables calls the family.</summary>
    public string Keyword { get; }

    /// <summary>The hosts' addresses on the transit links.</summary>
    public IPNetwork Hosts => Range(ReservedRange.Hosts);

    /// <summary>One address for each peer, by which replies are routed to that peer. None leaves the host.</summary>
    public IPNetwork ReturnPaths => Range(ReservedRange.ReturnPaths);

    /// <summary>One address for the veth of each container with an ingress port. None leaves the host.</summary>
    public IPNetwork Containers => Range(ReservedRange.IngressLinks);

    /// <summary>
    /// The host's address on every ingress link, and the proxy's source for clients with public addresses. Index 1 is
    /// the loopback's, so no container gets it.
    /// </summary>
    public IPAddress Gateway => ContainerOn(1);

    /// <summary>The source of the packets that test a container's firewall. No link has index 0.</summary>
    public IPAddress Prober => ContainerOn(0);

    /// <summary>
    /// The destination of an ingress packet between two hosts. It is a reserved link-local multicast group, so a host
    /// without MeshNet's rules neither delivers, forwards nor answers the packet.
    /// </summary>
    public IPAddress Masked => IPAddress.Parse(this == V4 ? "224.0.0.0" : "ff02::");

    /// <summary>What nftables calls the field that counts a packet's hops.</summary>
    public string Ttl => this == V4 ? "ip ttl" : "ip6 hoplimit";

    public static TransitAddresses For(IPAddress address) => address.AddressFamily == V4.Family ? V4 : V6;

    /// <summary>The kernel numbers links upwards, so an ended container's address is not given to the next.</summary>
    public IPAddress ContainerOn(int linkIndex) => Of(Ipv4.ToAddress(ContainersStart | ((uint)linkIndex & 0xff_ffff)));

    public IPAddress ReturnPathTo(TransitPeer peer) => Of(Ipv4.ToAddress(ReturnPathsStart | peer.Zone));

    /// <summary>This family's counterpart of an IPv4 address.</summary>
    public IPAddress Of(IPAddress ipv4) => this == V4 ? ipv4 : TransitPlan.Ipv6Of(ipv4);

    private IPNetwork Range(IPNetwork ipv4) =>
        this == V4 ? ipv4 : new(Of(ipv4.BaseAddress), TransitPlan.Ipv6Addresses.PrefixLength + ipv4.PrefixLength);
}
