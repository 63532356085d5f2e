using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>The two containers that the arguments of <c>meshnet trace</c> resolve to.</summary>
/// <param name="Network">The name of the network that both are on.</param>
/// <param name="VirtualIp">Null unless the destination is a virtual IP; <paramref name="To"/> is then its first backend.</param>
public sealed record TraceEnds(string Network, TraceEnd From, TraceEnd To, TraceVirtualIp? VirtualIp = null)
{
    /// <summary>The destination port, such as "5432/tcp"; null if none was given.</summary>
    public string? Port { get; init; }

    /// <summary>The containers of a service without a virtual IP; null for any other destination.</summary>
    public IReadOnlyList<TraceEnd>? Replicas { get; init; }

    /// <summary>
    /// The feature that knows the destination, such as "ingress"; null if the destination is a container. An end that
    /// is a host has the host's id as its endpoint.
    /// </summary>
    public string? Feature { get; init; }
}

/// <summary>What one host has found out about a connection.</summary>
/// <param name="Port">Such as "5432/tcp"; empty if none was given, and the policy allows none.</param>
/// <param name="Allowed">The destination's policy allows the connection.</param>
public sealed record TraceConnection(string Port, bool Allowed)
{
    /// <summary>
    /// The services to which the source, a client, is limited; null unless that denies the connection.
    /// </summary>
    public string? ClientLimit { get; init; }

    /// <summary>Why no server would take it, as the end of a sentence about the destination.</summary>
    public string? ListenerError { get; init; }

    /// <summary>Where a TCP connection was attempted; null if none was.</summary>
    public string? Address { get; init; }

    /// <summary>How long the handshake took; null if it failed, or was not attempted.</summary>
    public double? Milliseconds { get; init; }

    /// <summary>Why the attempt failed; otherwise null.</summary>
    public string? Error { get; init; }

    /// <summary>The attempt failed because the source has no route to the address, so nothing was sent.</summary>
    public bool Unrouted { get; init; }
}

/// <param name="Backends">The containers that get its connections, except the client itself.</param>
public sealed record TraceVirtualIp(string Address, ImmutableArray<TraceEnd> Backends);

/// <summary>A virtual IP as a container's NAT rules have it.</summary>
/// <param name="Backends">Their addresses.</param>
public sealed record TraceVirtualIpRule(string Address, ImmutableArray<string> Backends);

/// <param name="Endpoint">The id of its endpoint.</param>
/// <param name="Name">The container's name, or the first digits of the endpoint's id while it is not known.</param>
/// <param name="Node">The host that it runs on.</param>
/// <param name="IsHere">Whether that is the responding host.</param>
/// <param name="NodeId">That host's id, because several hosts may have its name.</param>
public sealed record TraceEnd(string Endpoint, string Name, string Node, bool IsHere, string NodeId = "")
{
    /// <summary>The responding host counts that host as dead.</summary>
    public bool NodeDead { get; init; }
}

/// <summary>One host's observations of the path from a local container to another; <c>TraceCheck</c> evaluates them.</summary>
/// <param name="Own">The local container, from this host's replica.</param>
/// <param name="Peer">The peer container, from the same replica.</param>
/// <param name="Underlay">Null where both containers are on this host.</param>
/// <param name="Probe">Null if the container is not running or has no route.</param>
public sealed record TraceHalf(
    string Node,
    TraceNetwork Network,
    TraceStation Own,
    TraceStation Peer,
    TraceContainer Container,
    TraceOverlay Overlay,
    TraceUnderlay? Underlay,
    TraceProbe? Probe)
{
    /// <summary>Set if this end is a WireGuard client, which has no container and sends no probe.</summary>
    public TraceClient? Client { get; init; }
}

/// <param name="IsConfigured">It is a peer of its host's WireGuard device.</param>
/// <param name="Port">The UDP port of that device.</param>
/// <param name="IsConnected">Its last handshake was less than three minutes ago.</param>
/// <param name="Endpoint">Where its last packet came from; empty if there was none.</param>
public sealed record TraceClient(bool IsConfigured, int Port, bool IsConnected, string Endpoint)
{
    /// <summary>The ports of edges through which clients of its host connect, such as "7952 of edge cloud".</summary>
    public ImmutableArray<string> EdgePorts { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <param name="Mtu">The containers' MTU on this host.</param>
/// <param name="AllowsSpoofing">Its containers may send from other MACs and addresses than their own.</param>
public sealed record TraceNetwork(string Id, string Name, string Subnet, uint Vni, int Mtu, bool AllowsSpoofing)
{
    /// <summary>The subnet that the other container is in, where the network has several; empty where it is the same.</summary>
    public string PeerSubnet { get; init => field = value ?? ""; } = "";
}

/// <summary>A container as a host's replica has it.</summary>
/// <param name="Vtep">The underlay address of its host; empty while that is not known.</param>
/// <param name="Names">Its DNS names in the network.</param>
/// <param name="Error">Why this host does not send to it, as the end of a sentence about it; empty if it does.</param>
public sealed record TraceStation(
    string Name, string Node, string Vtep, string Address, string Mac, ImmutableArray<string> Names, [property: JsonPropertyName("Obstacle")] string Error)
{
    /// <summary>It is a WireGuard client.</summary>
    public bool IsClient { get; init; }

    /// <summary>Its policy restricts traffic from the other container.</summary>
    public bool RefusesPings { get; init; }

    /// <summary>The services to which the other end, a client, is limited; null unless this is none of them.</summary>
    public string? ClientLimit { get; init; }
}

/// <summary>The state of a container's network namespace.</summary>
/// <param name="ProcessId">Its first process; 0 when it does not run.</param>
/// <param name="Interface">Its interface on the network; empty if it has none.</param>
/// <param name="Mtu">The largest packet that it sends, in bytes.</param>
/// <param name="Route">The outgoing interface towards the peer; empty if there is no route.</param>
/// <param name="IsPaused">Docker has frozen its processes.</param>
/// <param name="LinkMtu">The interface's MTU; 0 if not reported.</param>
/// <param name="Detour">A route that misdirects packets for the peer, for <c>ip route del</c>; empty for none.</param>
/// <param name="Usurped">The peer's address if this container has it too, for <c>ip address del</c>; otherwise empty.</param>
/// <param name="FixedMac">The MAC of a static neighbour entry for the peer; empty for none.</param>
/// <param name="IgnoresPings">Its sysctl echo_ignore_all is set.</param>
/// <param name="Rules">Null if not reported.</param>
/// <param name="VirtualIps">Null if not reported.</param>
public sealed record TraceContainer(
    int ProcessId,
    string Interface,
    bool IsUp,
    string Mac,
    ImmutableArray<string> Addresses,
    int Mtu,
    string Route,
    bool IsPaused = false,
    int LinkMtu = 0,
    string Detour = "",
    string Usurped = "",
    string FixedMac = "",
    bool IgnoresPings = false,
    TraceRules? Rules = null,
    IReadOnlyList<TraceVirtualIpRule>? VirtualIps = null)
{
    public static readonly TraceContainer Bare = new(0, "", false, "", [], 0, "");
}

/// <summary>Comma-separated nftables input and output chains, except those of iptables and MeshNet.</summary>
public sealed record TraceRules(string Input, string Output)
{
    /// <summary>"ufw" or "firewalld" if that program manages the rules; otherwise empty.</summary>
    public string Program { get; init => field = value ?? ""; } = "";

    /// <summary>The zone of firewalld that the other host's packets are in; empty for the default zone.</summary>
    public string Zone { get; init => field = value ?? ""; } = "";
}

/// <summary>The network's hidden namespace on one host.</summary>
/// <param name="Namespace">Its file, for <c>nsenter --net=</c>.</param>
/// <param name="Bridge">Null if the link is missing, as for the other links.</param>
/// <param name="Port">The container's bridge port.</param>
/// <param name="LetsSpeak">The port's anti-spoofing rules accept the container's registered MAC and address.</param>
/// <param name="Neighbour">The MAC in the neighbour entry for the peer; empty for none.</param>
/// <param name="Vtep">The VTEP in the FDB entry for the peer; empty for none.</param>
/// <param name="OtherTable">The name of a foreign nftables table; empty for none.</param>
/// <param name="IsDirect">Packets for the peer go to its host without VXLAN.</param>
/// <param name="IsFast">Packets for the peer take the eBPF fast path.</param>
/// <param name="HasFlowCache">Busy flows may also bypass the VXLAN device through the flow cache.</param>
/// <param name="IsTcpOnly">Both apply only to established TCP connections: a container's policy must see the rest.</param>
public sealed record TraceOverlay(
    string Namespace,
    TraceLink? Bridge,
    TraceLink? Port,
    TraceLink? Vxlan,
    bool LetsSpeak,
    string Neighbour,
    string Vtep,
    string OtherTable = "",
    bool IsDirect = false,
    bool IsFast = false,
    [property: JsonPropertyName("HasShortcut")] bool HasFlowCache = false,
    bool IsTcpOnly = false);

/// <param name="IsOnBridge">True for the bridge itself.</param>
public sealed record TraceLink(string Name, bool IsUp, bool IsOnBridge, int Mtu);

/// <summary>The underlay path between two hosts, seen from one of them.</summary>
/// <param name="Vtep">This host's underlay address.</param>
/// <param name="VxlanPort">The UDP port of VXLAN; on an encrypted network that of WireGuard.</param>
/// <param name="Interface">The outgoing interface towards the peer host; empty if there is no route.</param>
/// <param name="Source">The source address.</param>
/// <param name="Gateway">The next hop; empty when the other host is on the same link.</param>
/// <param name="LetsPeerIn">The VXLAN port's filter accepts packets from the peer host.</param>
/// <param name="PacketBytesWanted">The size on the underlay of the largest packet that the container may send.</param>
/// <param name="PacketBytesMax">The largest ping answered, up to that size; null if none was.</param>
/// <param name="Paths">Port probes in each direction; run only if the containers cannot reach each other.</param>
public sealed record TraceUnderlay(
    string Vtep,
    int VxlanPort,
    string Interface,
    string Source,
    string Gateway,
    bool LetsPeerIn,
    int PacketBytesWanted,
    int? PacketBytesMax,
    [property: JsonPropertyName("Ways")] PathRow? Paths)
{
    /// <summary>This host's firewall allows output to the peer's VXLAN port.</summary>
    public bool LetsOut { get; init; } = true;

    /// <summary>A route that misdirects packets for the peer host, for <c>ip route del</c>; empty for none.</summary>
    public string Detour { get; init => field = value ?? ""; } = "";

    /// <summary>The next hop, if it has a static neighbour entry, for <c>ip neigh del</c>; otherwise empty.</summary>
    public string FixedNeighbour { get; init => field = value ?? ""; } = "";

    /// <summary>Null if not reported.</summary>
    public TraceRules? Rules { get; init; }

    /// <summary>The interface with this host's underlay address, if it is down; otherwise empty.</summary>
    public string DownInterface { get; init => field = value ?? ""; } = "";

    /// <summary>Pings captured on this host while both hosts pinged each other; null if not captured.</summary>
    public TraceHeard? Heard { get; init; }

    /// <summary>Null where the packets do not travel inside WireGuard.</summary>
    public TraceTunnel? Tunnel { get; init; }

    /// <summary>Where VXLAN packets for the peer's host go, if that is not its advertised address; otherwise empty.</summary>
    public string PeerVtep { get; init => field = value ?? ""; } = "";

    /// <summary>The pair of hosts is not plain, so the underlay between their own addresses is not examined.</summary>
    public bool IsTunnelled { get; init; }

    /// <summary>Null if not reported.</summary>
    public PathSummary? Path { get; init; }

    /// <summary>Where VXLAN packets for a container's host go.</summary>
    public string VtepOf(TraceStation peer) => PeerVtep.Length > 0 ? PeerVtep : peer.Vtep;
}

/// <summary>The WireGuard tunnel between two hosts, seen from one of them.</summary>
/// <param name="Agreed">The last handshake; null for never.</param>
/// <param name="Answers">Whether the peer answers a ping through the tunnel; null if there is no tunnel to it.</param>
public sealed record TraceTunnel(DateTimeOffset? Agreed, bool? Answers);

/// <summary>Two pings from a container to its peer, one small and one full-size, both with Don't Fragment set.</summary>
/// <param name="Heard">Null if not reported.</param>
public sealed record TraceProbe(TraceEcho Small, TraceEcho Full, TraceHeard? Heard = null);

/// <summary>Pings captured on a container's or host's interface while it and its peer pinged each other.</summary>
/// <param name="Asked">An echo request left.</param>
/// <param name="WasAnswered">An echo reply arrived.</param>
/// <param name="WasAsked">The peer's echo request arrived.</param>
/// <param name="Answered">An echo reply left.</param>
public sealed record TraceHeard(bool Asked, bool WasAnswered, bool WasAsked, bool Answered);

/// <param name="PacketBytes">Including the IP header.</param>
/// <param name="Milliseconds">Round-trip time; null without a reply.</param>
public sealed record TraceEcho(int PacketBytes, double? Milliseconds);

/// <summary>What <c>meshnet trace --json</c> prints.</summary>
/// <param name="Works">The containers reach each other, and no fault was found.</param>
/// <param name="Fault">The first fault along the forward and then the return path; null if there is none.</param>
/// <param name="Steps">The steps of the path, in that order.</param>
/// <param name="Halves">The reports of the two containers' hosts.</param>
public sealed record TraceReport(
    bool Works, TraceFault? Fault, TraceEnds Ends, ImmutableArray<TraceStep> Steps, ImmutableArray<TraceHalf> Halves)
{
    /// <summary>What no packet has tested, although no fault was found; null if the trace is complete.</summary>
    public string? Unverified { get; init; }
}

/// <param name="Node">The host on which to fix it.</param>
/// <param name="Repair">The command, or what to do where no command can.</param>
/// <param name="Command">The same if it is a command, fit to be copied and run; otherwise empty.</param>
/// <param name="Code">The problem's code, which the reference explains.</param>
/// <param name="Inspects">The command only shows more, and repairs nothing.</param>
public sealed record TraceFault(string Node, string What, [property: JsonPropertyName("Mend")] string Repair, string Command = "", string Code = "", bool Inspects = false);
