using System.Text.Json.Serialization;
using MeshNet.Node.Trace;

namespace MeshNet.Node.Contracts;

/// <summary>The two containers that a user of <c>meshnet trace</c> means.</summary>
/// <param name="Network">The name of the network that both are on.</param>
public sealed record TraceEnds(string Network, TraceEnd From, TraceEnd To);

/// <param name="Endpoint">The id of its endpoint.</param>
/// <param name="Name">The container's name, or the first digits of the endpoint's id while it is not known.</param>
/// <param name="Node">The host that it runs on.</param>
/// <param name="IsHere">That is the host that was asked.</param>
public sealed record TraceEnd(string Endpoint, string Name, string Node, bool IsHere);

/// <summary>What one host knows, has and can do of the way from a container of its own to another: facts, no judgement.</summary>
/// <param name="Own">The container on this host, as the replica here has it.</param>
/// <param name="Peer">The other one, likewise.</param>
/// <param name="Underlay">Null where both containers are on this host.</param>
/// <param name="Probe">Null where the container has nothing to send from.</param>
public sealed record TraceHalf(
    string Node,
    TraceNetwork Network,
    TraceStation Own,
    TraceStation Peer,
    TraceContainer Container,
    TraceOverlay Overlay,
    TraceUnderlay? Underlay,
    TraceProbe? Probe);

/// <param name="Mtu">What its containers may send here, in bytes.</param>
/// <param name="AllowsSpoofing">Its containers may send from other MACs and addresses than their own.</param>
public sealed record TraceNetwork(string Id, string Name, string Subnet, uint Vni, int Mtu, bool AllowsSpoofing)
{
    /// <summary>The subnet that the other container is in, where the network has several; empty where it is the same.</summary>
    public string PeerSubnet { get; init => field = value ?? ""; } = "";
}

/// <summary>A container as a host's replica has it.</summary>
/// <param name="Vtep">The underlay address of its host; empty while that is not known.</param>
/// <param name="Names">What it can be asked for by in the network.</param>
/// <param name="Error">Why this host does not send to it, as the rest of a sentence about it; empty where nothing stands in the way.</param>
public sealed record TraceStation(string Name, string Node, string Vtep, string Address, string Mac, ImmutableArray<string> Names, [property: JsonPropertyName("Obstacle")] string Error)
{
    /// <summary>It does not let in everything from the other container.</summary>
    public bool RefusesPings { get; init; }
}

/// <summary>What a container has in its own network namespace.</summary>
/// <param name="ProcessId">Its first process; 0 when it does not run.</param>
/// <param name="Interface">The one on the network; empty when it has none.</param>
/// <param name="Mtu">What it sends at most, in bytes.</param>
/// <param name="Route">The interface that packets to the other container leave by; empty when there is no way.</param>
/// <param name="IsPaused">Docker has frozen its processes.</param>
/// <param name="LinkMtu">What the interface takes in one piece, in bytes; 0 when its host did not say.</param>
/// <param name="Detour">The route that leads packets to the other container astray, for <c>ip route del</c>; empty for none.</param>
/// <param name="Usurped">Where this container has the other one's address itself, for <c>ip address del</c>; empty for nowhere.</param>
/// <param name="FixedMac">The MAC that somebody has set by hand for the other container's address; empty for none.</param>
/// <param name="IgnoresPings">Its kernel settings say so.</param>
/// <param name="Rules">Null when its host did not say.</param>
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
    TraceRules? Rules = null)
{
    public static readonly TraceContainer Bare = new(0, "", false, "", [], 0, "");
}

/// <summary>The chains that filter what arrives and what leaves, as nft names them, with commas between; without those of iptables and ours.</summary>
public sealed record TraceRules(string Input, string Output);

/// <summary>The network's hidden namespace on one host.</summary>
/// <param name="Namespace">Its file, for <c>nsenter --net=</c>.</param>
/// <param name="Bridge">Null where there is none; so are the other links.</param>
/// <param name="Port">The container's, on the bridge.</param>
/// <param name="LetsSpeak">The rules on the port pass what the container sends from the MAC and address that the mesh knows.</param>
/// <param name="Neighbour">The MAC that this host gives for the other container's address; empty for none.</param>
/// <param name="Vtep">Where this host sends what is for the other container's MAC; empty for nowhere.</param>
/// <param name="OtherTable">A table of rules that is not ours, as nft names it; empty for none.</param>
/// <param name="IsDirect">What is for the other container's MAC goes to its host without VXLAN.</param>
/// <param name="IsFast">What is for the other container's MAC goes past the bridge.</param>
/// <param name="HasFlowCache">Of those packets, the ones that follow each other quickly may also go past the VXLAN device.</param>
/// <param name="IsTcpOnly">Both hold only for established TCP connections: a container's policy has to see the rest.</param>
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

/// <summary>The way between two hosts, seen from one of them.</summary>
/// <param name="Vtep">This host's underlay address.</param>
/// <param name="VxlanPort">The UDP port of VXLAN; on an encrypted network that of WireGuard.</param>
/// <param name="Interface">The one that packets to the other host leave by; empty when there is no way.</param>
/// <param name="Source">The address that they leave from.</param>
/// <param name="Gateway">The next hop; empty when the other host is on the same link.</param>
/// <param name="LetsPeerIn">The rules in front of the VXLAN port pass what comes from the other host.</param>
/// <param name="PacketBytesWanted">The size on the underlay of the largest packet that the container may send.</param>
/// <param name="PacketBytesMax">The largest that the other host answered, up to that size; null when it answered no ping.</param>
/// <param name="Paths">What arrives in each direction; tried only when the containers do not hear each other.</param>
/// <param name="LetsOut">This host's own rules pass what it sends to the other's VXLAN port.</param>
/// <param name="Detour">The route that leads astray what is for the other host, for <c>ip route del</c>; empty for none.</param>
/// <param name="FixedNeighbour">The next hop whose MAC somebody has set by hand, for <c>ip neigh del</c>; empty for none.</param>
/// <param name="Rules">Null when this host did not say.</param>
/// <param name="DownInterface">The one that has this host's underlay address, if it is down; else empty.</param>
/// <param name="Heard">What passed this host's interface while both hosts pinged each other; null when it was not looked at.</param>
/// <param name="Tunnel">Null on a network in clear.</param>
public sealed record TraceUnderlay(
    string Vtep,
    int VxlanPort,
    string Interface,
    string Source,
    string Gateway,
    bool LetsPeerIn,
    int PacketBytesWanted,
    int? PacketBytesMax,
    [property: JsonPropertyName("Ways")] PathRow? Paths,
    bool LetsOut = true,
    string Detour = "",
    string FixedNeighbour = "",
    TraceRules? Rules = null,
    string DownInterface = "",
    TraceHeard? Heard = null,
    TraceTunnel? Tunnel = null);

/// <summary>The WireGuard tunnel between two hosts, seen from one of them.</summary>
/// <param name="Agreed">When the two last agreed on keys; null: never.</param>
/// <param name="Answers">The other host answers a ping through it; null where this one has no tunnel to it.</param>
public sealed record TraceTunnel(DateTimeOffset? Agreed, bool? Answers);

/// <summary>Pings from within a container to the other: a small one, and one of the largest size, neither to be cut into pieces.</summary>
/// <param name="Heard">Null when its host did not say.</param>
public sealed record TraceProbe(TraceEcho Small, TraceEcho Full, TraceHeard? Heard = null);

/// <summary>What passed the interface of a container, or of a host, while it and the other one pinged each other.</summary>
/// <param name="Asked">A ping of its own left.</param>
/// <param name="WasAnswered">An answer to it arrived.</param>
/// <param name="WasAsked">A ping of the other one arrived.</param>
/// <param name="Answered">An answer to that left.</param>
public sealed record TraceHeard(bool Asked, bool WasAnswered, bool WasAsked, bool Answered);

/// <param name="PacketBytes">From the IP header on.</param>
/// <param name="Milliseconds">Until the answer came; null when none did.</param>
public sealed record TraceEcho(int PacketBytes, double? Milliseconds);

/// <summary>What <c>meshnet trace --json</c> prints.</summary>
/// <param name="Works">The containers reach each other, and nothing on the way is wrong.</param>
/// <param name="Fault">The first thing that is wrong, in the order in which a packet takes the way there and back; null when it works.</param>
/// <param name="Steps">The parts of the way, in that order.</param>
/// <param name="Halves">What the hosts of the two containers said.</param>
public sealed record TraceReport(bool Works, TraceFault? Fault, TraceEnds Ends, ImmutableArray<TraceStep> Steps, ImmutableArray<TraceHalf> Halves);

/// <param name="Node">The host on which it is mended.</param>
/// <param name="Repair">The command, or what to do where no command can.</param>
public sealed record TraceFault(string Node, string What, [property: JsonPropertyName("Mend")] string Repair);
