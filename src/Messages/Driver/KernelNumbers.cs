namespace MeshNet.Messages;

/// <summary>
/// The priorities of MeshNet's nftables chains, in the order in which a hook runs them. A chain that needs no place
/// of its own uses nftables' name: raw (-300), mangle (-150), dstnat (-100), filter (0) or srcnat (100), where Docker's
/// rules are too.
/// </summary>
public static class HookPriority
{
    /// <summary>A packet for an exit host gets its destination back before it could be taken for a reply.</summary>
    public const string ExitRestore = "-451";

    /// <summary>A reply gets its true destination back before any other chain sees it.</summary>
    public const string TransitRestore = "-450";

    /// <summary>A firewall probe is counted before any firewall.</summary>
    public const string ProbeFirst = "-400";

    /// <summary>A UDP reply gets the source that conntrack expects.</summary>
    public const string IngressUdpSource = "-350";

    /// <summary>A packet from an edge gets its destination back before its conntrack zone is chosen.</summary>
    public const string EdgeUnmask = "-310";

    /// <summary>An ingress packet from another host gets its destination back before the raw tables.</summary>
    public const string TransitUnmask = "-309";

    /// <summary>Marks are set before Docker's raw table and the VXLAN port's guard read them.</summary>
    public const string MarkBeforeRaw = "-301";

    /// <summary>A container's DNS packets are sorted before conntrack, which is at -200.</summary>
    public const string DnsHeartbeat = "-300";

    /// <summary>A link that still lacks its egress list is closed before conntrack sees its packets.</summary>
    public const string RestoredLink = "-300";

    /// <summary>Ingress packets are recognised as soon as conntrack knows them, and before any DNAT.</summary>
    public const string IngressLink = "-199";

    /// <summary>A reset is held back as soon as conntrack has acted on it.</summary>
    public const string Refusals = "-199";

    /// <summary>A new connection gets its timeout before a source NAT ends the NAT chains.</summary>
    public const string ShortTimeout = "-199";

    /// <summary>An egress list is applied once conntrack knows the direction, and before any DNAT.</summary>
    public const string EgressList = "-198";

    /// <summary>A watched container's connection is counted once its egress list has allowed it.</summary>
    public const string EgressWatch = "-197";

    /// <summary>Connections to the transit address are ingress, and no other DNAT may take them.</summary>
    public const string ForwardedPort = "-195";

    /// <summary>A DNAT to the packet's own destination keeps local ports from taking an exit host's traffic.</summary>
    public const string KeepDestination = "-190";

    /// <summary>DNS queries are translated before Docker's own resolver rules.</summary>
    public const string DnsRedirect = "-110";

    /// <summary>Virtual IPs are translated before any published port.</summary>
    public const string VirtualIp = "-110";

    /// <summary>The own gateway's published ports take precedence over ingress and Docker.</summary>
    public const string PublishedPort = "-105";

    /// <summary>The host's own connections are filtered before ingress translates them.</summary>
    public const string IngressOwnCalls = "-105";

    /// <summary>Ingress ports take precedence over Docker's DNAT.</summary>
    public const string IngressPort = "-104";

    /// <summary>A large range's proxy gets only what ingress and Docker did not translate.</summary>
    public const string IngressRangeProxy = "-99";

    /// <summary>Hairpin packets are marked after every DNAT.</summary>
    public const string HairpinMark = "-90";

    /// <summary>An edge's server forwards only what its own Docker and firewalld did not translate.</summary>
    public const string EdgeServerPorts = "-50";

    /// <summary>A visitor is checked before ingress changes its destination for the operator's rules.</summary>
    public const string Visitors = "-2";

    /// <summary>Marks are set, and links checked, just before Docker's FORWARD chain.</summary>
    public const string BeforeFilter = "-1";

    /// <summary>An ingress packet gets its addresses back after Docker's FORWARD chain.</summary>
    public const string AfterFilter = "1";

    /// <summary>A container's allow rules see what the operator's rules pass, with its true addresses.</summary>
    public const string InboundRules = "2";

    /// <summary>A stranger at a container's published port is dropped once those rules have counted it.</summary>
    public const string InboundPorts = "3";

    /// <summary>firewalld checks the IPv6 reverse path at 10.</summary>
    public const string BeforeFirewalld = "9";

    /// <summary>A client's IPv6 source is restored after that check.</summary>
    public const string AfterFirewalld = "11";

    /// <summary>A DNS query to a fallback server gets its source before Docker's SNAT.</summary>
    public const string DnsSource = "90";

    /// <summary>An SNAT to the packet's own source prevents Docker's masquerade.</summary>
    public const string KeepSource = "99";

    /// <summary>In a container, an address that Docker has taken away is translated to the present one.</summary>
    public const string FormerSource = "101";

    /// <summary>The VXLAN port's guard sees the result of every masquerade.</summary>
    public const string AfterSourceNat = "300";

    /// <summary>An ingress packet gets its TTL after every SNAT.</summary>
    public const string IngressDelivery = "301";

    /// <summary>A packet from an edge loses its destination after every rule that reads it.</summary>
    public const string EdgeMask = "302";

    /// <summary>An ingress packet for another host loses its destination, unless an edge's mask took it.</summary>
    public const string TransitMask = "303";

    /// <summary>An ingress packet gets its container's alias after all that Docker and VPNs do before routing.</summary>
    public const string IngressAlias = "399";

    /// <summary>A firewall probe is counted again after every firewall.</summary>
    public const string ProbeLast = "400";

    /// <summary>Ingress replies are routed after the marks of any VPN.</summary>
    public const string ReplyRouting = "400";

    /// <summary>A routed network's replies follow those of ingress.</summary>
    public const string RoutedReplies = "401";

    /// <summary>Packets are routed to and from exit hosts after the marks of any VPN.</summary>
    public const string ExitRouting = "402";

    /// <summary>A packet for an exit host is dropped if it has not been routed there.</summary>
    public const string ExitGuard = "403";

    /// <summary>In a container: a packet is routed by its source once every other rule has chosen its route.</summary>
    public const string SourceRouting = "404";
}

/// <summary>MeshNet's packet and conntrack marks. In the host's namespace, a packet mark is a single bit.</summary>
public static class FirewallMark
{
    /// <summary>
    /// A VXLAN packet carries this host's own traffic. It still belongs to the socket that sent the inner packet, so
    /// the VXLAN port's guard would otherwise take it for forged.
    /// </summary>
    public const string OwnVxlan = "0x1000000";

    /// <summary>
    /// Tells a gateway bridge's table of a DNAT. Asking conntrack there would turn it on for every bridge of the host.
    /// A container's own marks end at its veth.
    /// </summary>
    public const string Hairpin = "0x2000000";

    /// <summary>Docker's firewall is to accept the packet. Users have this value in their daemon.json.</summary>
    public const string Accepted = "0x4000000";

    /// <summary>A connection to a routed network has its entry host's transit address as its conntrack mark.</summary>
    public static readonly string IsTransitConnection = FieldRange.TransitConnection.Match;

    /// <summary>On an exit host: the conntrack mark of a connection that it forwards for another host.</summary>
    public const string ServedByExit = "0xf8000000";

    /// <summary>On the container's host, that mark ends in the exit host's conntrack zone.</summary>
    public static readonly string IsExitConnection = FieldRange.ExitConnection.Match;

    /// <summary>In a container: a DNS query that MeshNet forwards, which must not be redirected back to it.</summary>
    public const int ForwardedQuery = 53;

    /// <summary>In an overlay: a rule with an address admits this outsider. A veth clears the mark.</summary>
    public const int AdmittedOutsider = 0x0100_0000;

    /// <summary>The flow cache has encapsulated the packet. A normal send through a veth clears the mark.</summary>
    public const int Encapsulated = 1;
}

/// <summary>
/// The values of a packet's field that one feature writes: those with <paramref name="Value"/> in the bits of
/// <paramref name="Mask"/>. Every use of a field in the host's or a container's namespace is declared here.
/// </summary>
/// <param name="Field">The field's name in nftables.</param>
public sealed record FieldRange(string Field, uint Value, uint Mask = uint.MaxValue)
{
    /// <summary>The flow cache's random tag for the sender of a VXLAN packet.</summary>
    public static readonly FieldRange FlowCacheTag = new(Priority, 0x8000_0000, 0x8000_0000);

    /// <summary>An egress list's verdict.</summary>
    public static readonly FieldRange EgressTag = new(Priority, 0x6d00_0000, 0xff00_0000);

    /// <summary>The packet came from an edge, perhaps through another host.</summary>
    public static readonly FieldRange EdgeVisitor = new(Priority, 0x6e00_0000, 0xff00_0000);

    /// <summary>A container's allow rules accept the packet.</summary>
    public static readonly FieldRange InboundTag = new(Priority, 0x6f00_0000, 0xff00_0000);

    public static readonly FieldRange OwnVxlan = Flag(FirewallMark.OwnVxlan);
    public static readonly FieldRange Hairpin = Flag(FirewallMark.Hairpin);
    public static readonly FieldRange Accepted = Flag(FirewallMark.Accepted);
    public static readonly FieldRange Encapsulated = new(Mark, FirewallMark.Encapsulated);

    /// <summary>A decapsulated packet's VNI in wire order, on its way into the overlay's namespace.</summary>
    public static readonly FieldRange Decapsulated = new(Mark, 0, 0xff00_0000) { Place = Overlay };

    public static readonly FieldRange AdmittedOutsider = new(Mark, FirewallMark.AdmittedOutsider) { Place = Overlay };

    public static readonly FieldRange TransitConnection = new(ConnectionMark, 0xf000_0000, 0xf800_0000);

    public static readonly FieldRange ExitConnection =
        new(ConnectionMark, Convert.ToUInt32(FirewallMark.ServedByExit, 16), 0xffff_0000);

    /// <summary>The peer that forwarded an ingress connection.</summary>
    public static readonly FieldRange TransitZone = new(Zone, 0, 0);

    public static readonly FieldRange IngressLabel = new("ct label", IngressMark.Label);
    public static readonly FieldRange IngressRetryLabel = new("ct label", IngressMark.RetryLabel);
    public static readonly FieldRange HostLabel = new("ct label", IngressMark.HostLabel);

    public static readonly FieldRange DnsZone = new(Zone, 0, 0) { Place = Container };
    public static readonly FieldRange ForwardedQuery = new(Mark, FirewallMark.ForwardedQuery) { Place = Container };
    public static readonly FieldRange ForwardedQueryConnection = ForwardedQuery with { Field = ConnectionMark };
    public static readonly FieldRange IngressReply = new(Mark, RoutingTable.IngressReplies) { Place = Container };
    public static readonly FieldRange Source = new(Mark, RoutingTable.Sources, 0xffff_ff00) { Place = Container };

    private const string Priority = "meta priority";
    private const string Mark = "meta mark";
    private const string ConnectionMark = "ct mark";
    private const string Zone = "ct zone";
    private const string Container = "container";
    private const string Overlay = "overlay";

    /// <summary>The namespace in which the field is read. A veth between two namespaces clears it.</summary>
    public string Place { get; init; } = "host";

    /// <summary>The feature writes only the bits of its mask, so a packet can have several flags.</summary>
    public bool IsFlag { get; init; }

    /// <summary>The nftables expression that matches the range.</summary>
    public string Match => $"{Field} & 0x{Mask:x} == 0x{Value:x}";

    private static FieldRange Flag(string bit) =>
        new(Mark, Convert.ToUInt32(bit, 16), Convert.ToUInt32(bit, 16)) { IsFlag = true };
}

/// <summary>How the host and its containers tell ingress connections from all others.</summary>
public static class IngressMark
{
    /// <summary>The conntrack label of a connection to a container of this host.</summary>
    public const int Label = 105;

    /// <summary>The label of a connection that enters the mesh here, for a service with several containers.</summary>
    public const int RetryLabel = 106;

    /// <summary>The label of a host's own connection that began while docker-proxy's clients were checked.</summary>
    public const int HostLabel = 107;

    /// <summary>The DSCP of a hidden client that the container's rules admit: one for local use (RFC 2474).</summary>
    public const int Admitted = 3;

    /// <summary>No routed packet has this TTL, so only the neighbour on a link can have set it (RFC 5082).</summary>
    public const short Ttl = 255;
}

/// <summary>The numbers that mark a link, or a tc filter on one, as MeshNet's.</summary>
public static class LinkMark
{
    /// <summary>The group of MeshNet's links: "mesh" in ASCII.</summary>
    public const uint Group = 0x6d65_7368;

    /// <summary>The group of the links that one request is about to delete.</summary>
    public const uint DeletionGroup = 0x6d6e_dead;

    /// <summary>The priority of MeshNet's tc filter: "me" in ASCII.</summary>
    public const uint FilterPriority = 0x6d65;
}

/// <summary>
/// MeshNet's routing tables. In the clients' namespace, each client's number is a table and a mark. In an overlay's
/// namespace, each container's address on the gateway bridge is a table and a mark.
/// </summary>
public static class RoutingTable
{
    /// <summary>On the host: the VXLAN routes of narrow paths. The number is "mesh" in ASCII.</summary>
    public const uint NarrowPaths = 0x6d65_7368;

    /// <summary>In a container: the replies to ingress clients. The packet mark of the same value selects it.</summary>
    public const uint IngressReplies = NarrowPaths + 2;

    /// <summary>In a container: the first of the tables for its source addresses, each with a mark.</summary>
    public const uint Sources = 0x6d65_7400;

    public const int SourcesMax = 256;

    /// <summary>In the tunnel's namespace: VXLAN to relayed hosts.</summary>
    public const uint Relayed = 100;

    /// <summary>In the tunnel's namespace: the pings that test the inner tunnel.</summary>
    public const uint InnerPings = 101;
}

/// <summary>The addresses that MeshNet takes for itself. No host has an underlay address in 240.0.0.0/4.</summary>
public static class ReservedRange
{
    /// <summary>The hosts' source addresses in the tunnel, and their addresses on the transit links.</summary>
    public static readonly IPNetwork Hosts = IPNetwork.Parse("240.0.0.0/5");

    /// <summary>In the tunnel's namespace: the hosts' destination addresses.</summary>
    public static readonly IPNetwork TunnelDestinations = IPNetwork.Parse("248.0.0.0/5");

    /// <summary>On the host: one address for each peer, by which replies are routed to it.</summary>
    public static readonly IPNetwork ReturnPaths = IPNetwork.Parse("248.0.0.0/16");

    /// <summary>On the host: the aliases of the containers with ingress ports.</summary>
    public static readonly IPNetwork IngressLinks = IPNetwork.Parse("252.0.0.0/8");

    /// <summary>On the host: both ends of the veth to each edge's namespace.</summary>
    public static readonly IPNetwork EdgeLinks = IPNetwork.Parse("253.0.0.0/8");

    /// <summary>In an edge's namespace, and on its server: the addresses inside the tunnel.</summary>
    public static readonly IPNetwork EdgeTunnel = IPNetwork.Parse("254.0.0.0/15");

    /// <summary>The prefix of the IPv6 counterparts of the transit and ingress addresses.</summary>
    public static readonly IPNetwork TransitIpv6 = IPNetwork.Parse("fd6d:6573:686e::/96");

    /// <summary>On the host: the IPv6 subnet of MeshNet's gateway bridge, unless the settings name one.</summary>
    public static readonly IPNetwork GatewayIpv6 = IPNetwork.Parse("fd6d:6573:686e:1::/64");

    /// <summary>In the clients' namespace: the DNS servers.</summary>
    public static readonly IPNetwork ClientResolvers = IPNetwork.Parse("169.254.53.0/24");

    /// <summary>The IPv6 next hops of IPv4 hosts. They exist only in neighbour tables.</summary>
    public static readonly IPNetwork NextHops = IPNetwork.Parse("fe80::6d65:7368:0:0/96");

    /// <summary>An overlay's MLD querier. Its packets never leave the host, so all hosts use one address.</summary>
    public static readonly IPAddress MldQuerier = IPAddress.Parse("fe80::6d65:7368");

    /// <summary>In a container: MeshNet's DNS server.</summary>
    public static readonly IPAddress ContainerDns = IPAddress.Parse("127.0.0.12");

    /// <summary>In a container: the address that shows whether the virtual IPs' rules are in place.</summary>
    public static readonly IPAddress VirtualIpProbe = IPAddress.Parse("127.0.0.13");
}
