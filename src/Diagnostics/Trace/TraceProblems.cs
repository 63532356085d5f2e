using MeshNet.Actors.Paths;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Trace;

/// <summary>What <c>meshnet trace</c> can find. A restart of the daemon reconciles all kernel state, and drops no packet where that is correct.</summary>
public static class TraceProblems
{
    public static readonly ProblemType<string> NotRunning = new(
        "container-not-running",
        Severity.Critical,
        "{container} is not running", Remedy.Fix("docker start {container}"))
    {
        Help = "The container is stopped or paused.",
    };

    public static readonly ProblemType<string> Paused = new(
        NotRunning,
        "{container} is paused, so its programs do not respond", Remedy.Fix("docker unpause {container}"));

    public static readonly ProblemType<(string container, string network)> NoInterface = new(
        DriverProblems.InterfaceMissing,
        "{container} has no interface on network {network}", Remedy.Fix("docker restart {container}"));

    public static readonly ProblemType<(string link, string container, int process)> InterfaceDown = new(
        "container-interface-altered",
        Severity.Critical,
        "{link} of {container} is down", Remedy.Fix("nsenter -t {process} -n ip link set {link} up"))
    {
        Help = "Something in the container has changed the state, MAC, addresses, routes, neighbours or MTU of its "
            + "interface. Trace prints the command that undoes it.",
    };

    public static readonly ProblemType<(string link, string container, string actual, string mac, int process)> MacChanged = new(
        InterfaceDown,
        "{link} of {container} has the MAC {actual}, but the mesh knows it by {mac}, so its frames are dropped as spoofed",
        Remedy.Fix("nsenter -t {process} -n ip link set {link} address {mac}"));

    public static readonly ProblemType<(string link, string container, string address, int process, string length)> AddressLost = new(
        InterfaceDown,
        "{link} of {container} has lost its address {address}",
        Remedy.Fix("nsenter -t {process} -n ip address add {address}/{length} dev {link}"));

    public static readonly ProblemType<(string container, string peer, string address, string command)> AddressTaken = new(
        InterfaceDown,
        "{container} has the address of {peer} itself, {address}, and so talks to itself", Remedy.Fix("{command}"));

    public static readonly ProblemType<(string container, string address, string link, string where, string command)> NoRoute = new(
        InterfaceDown,
        "{container} has no route to {address} over {link}: packets go {where}", Remedy.Fix("{command}"));

    public static readonly ProblemType<(string container, string address, string actual, string peer, string mac, int process, string link)> StaticNeighbour = new(
        InterfaceDown,
        "{container} has a static neighbour entry that maps {address} to {actual}, but {peer} has {mac}",
        Remedy.Fix("nsenter -t {process} -n ip neigh del {address} dev {link}"));

    public static readonly ProblemType<(string link, string container, int mtu, int peerMtu, int process)> MtuChanged = new(
        InterfaceDown,
        "{link} of {container} has an MTU of {mtu} bytes, but its veth peer has {peerMtu}: larger packets are lost",
        Remedy.Fix("nsenter -t {process} -n ip link set {link} mtu {peerMtu}"));

    public static readonly ProblemType<(string container, string address, string mac)> PortRules = new(
        "kernel-drift",
        Severity.Critical,
        "the rules on the port of {container} drop what it sends from its own address {address} and MAC {mac}",
        Remedy.Fix("systemctl restart meshnet"))
    {
        Help = "A link, a rule, or an FDB or neighbour entry of MeshNet is missing or has been changed.",
    };

    public static readonly ProblemType<(string link, string state)> LinkBroken = new(
        PortRules,
        "{link} is {state}", Remedy.Fix("systemctl restart meshnet"));

    public static readonly ProblemType<(string container, string reason)> PeerWithheld = new(
        DriverProblems.EndpointWithheld,
        "nothing is sent to {container}: {reason}", Remedy.Inspect("meshnet status"));

    public static readonly ProblemType<(string host, string container, string known, string owner, string actual)> NotReplicated = new(
        "peer-outdated", Severity.Critical,
        "{host} knows {container} as {known}, but {owner} says {actual}: the update has not been replicated yet",
        Remedy.Inspect("meshnet doctor"))
    {
        Help = "An update normally reaches every host within a second. If the problem stays, gossip between the two hosts is blocked.",
    };

    public static readonly ProblemType<(string kind, string key, string container, string right)> EntryMissing = new(
        PortRules,
        "there is no {kind} entry for {key}, so nothing reaches {container}: it should say {right}",
        Remedy.Fix("systemctl restart meshnet"));

    public static readonly ProblemType<(string kind, string key, string actual, string container, string right)> EntryWrong = new(
        EntryMissing, "the {kind} entry for {key} says {actual}, but {container} is at {right}", Remedy.Fix("systemctl restart meshnet"));

    public static readonly ProblemType<(string container, string address, string backend)> VirtualIpRule = new(
        PortRules,
        "{container} has no NAT rule that leads from {address} to {backend}", Remedy.Fix("systemctl restart meshnet"));

    public static readonly ProblemType<(string peer, string container, int bytes, string advice)> LargePingsLost = new(
        DoctorProblems.NarrowPath, "{peer} answers small pings from {container}, but none of {bytes} bytes", Remedy.Steps("{advice}"));

    public static readonly ProblemType<string> ClientNotConfigured = new(
        "client-not-configured", Severity.Critical, "the WireGuard device of its host does not have client {client}", Remedy.Inspect("meshnet status"))
    {
        Help = "The status of that host names the kernel's error.",
    };

    public static readonly ProblemType<(string client, string port)> ClientNotConnected = new(
        "client-not-connected", Severity.Critical, "client {client} has had no handshake for 3 minutes",
        Remedy.Steps("switch its tunnel on, and open UDP {port} in the firewalls before its host"));

    public static readonly ProblemType<(string client, string port)> ClientNeverConnected =
        ClientNotConnected with { Message = "its host has seen no handshake from client {client} yet" };

    public static readonly ProblemType<string> ClientSilent = new(
        "client-silent", Severity.Warning, "client {client} does not answer pings", Remedy.Steps("wake the device, and allow pings in its firewall"));

    public static readonly ProblemType<(string peer, string port, string container)> PortDenied = new(
        "policy-denied",
        Severity.Critical,
        "the policy of {peer} denies {port} from {container}",
        Remedy.Inspect("meshnet policy explain {container} {peer} {port}"))
    {
        Help = "`meshnet policy explain` prints the label `meshnet.allow` that would allow the connection. If the "
            + "policy allows no port and no pings, the path cannot be tested.",
    };

    public static readonly ProblemType<(string peer, string container)> PingsDenied = new(
        PortDenied,
        "{peer} denies pings from {container}, by its label or its network's icc=false, so the path cannot be probed",
        Remedy.Inspect("meshnet policy ls"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string client, string limit, string destination)> ClientLimited = new(
        PortDenied,
        "client {client} was added with --to '{limit}', which does not include {destination}",
        Remedy.Steps("to change that, run 'meshnet client rm {client}', and add it again"));

    public static readonly ProblemType<(string container, string reason)> NotListening = new(
        "port-not-listening", Severity.Critical, "{container} {reason}",
        Remedy.Steps("use a port on which the server listens, and let the server listen at 0.0.0.0"));

    public static readonly ProblemType<(string client, string peer, string address, string error)> ConnectionFailed =
        new("connection-failed", Severity.Critical, "{client} cannot connect to {peer} at {address}: {error}",
            Remedy.Steps("check that the server listens there, and that no firewall in or before {peer} blocks it"));

    public static readonly ProblemType<(string client, string address)> Unrouted = new(
        ConnectionFailed, "{client} has no route to {address}, so nothing was sent",
        Remedy.Steps("see 'ip route' in {client}. Restarting a container restores a deleted default route; it gets "
            + "none from an internal network, or for an IP version that its networks lack"));

    public static readonly ProblemType<(string site, string outcome, string advice)> SiteFails = new(
        "site-fails", Severity.Critical, "the port is reached, but {site} {outcome}", Remedy.Steps("{advice}"))
    {
        Help = "The network works, and the fault is in the proxy or the application. Trace sends one GET request.",
    };

    public static readonly ProblemType<(string container, int process, string setting)> PingsIgnored = new(
        "pings-ignored", Severity.Warning, "{container} ignores all pings, so the path to it cannot be probed", Remedy.Fix("nsenter -t {process} -n sysctl -w {setting}=0"));

    public static readonly ProblemType<(string container, string direction, string peer, int process, string command)> ContainerFirewall = new(
        "container-firewall-drops", Severity.Critical,
        "firewall rules in {container} drop what it {direction} {peer}: 'nsenter -t {process} -n nft list ruleset' shows them",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<(string loss, string table, string command)> ForeignTable = new(
        "overlay-foreign-rules", Severity.Critical, "{loss}, and the network's namespace has foreign nftables rules: table {table}", Remedy.Fix("{command}"));

    public static readonly ProblemType<(string loss, string network)> DirectLost = new(
        DataPathProblems.DirectBlocked,
        "{loss}: something between the hosts drops packets with containers' addresses, as many clouds do",
        Remedy.Steps("allow such packets on the network between the hosts, or create network {network} without -o mode=direct"));

    public static readonly ProblemType<string> Unexplained = new(
        "pings-lost", Severity.Critical, "{loss}, although no fault was found on the path", Remedy.Fix("systemctl restart meshnet"));

    public static readonly ProblemType<(string outcome, string host, string error)> HostSilent = new(
        "host-report-missing", Severity.Warning, "{outcome}{host} did not report its state: {error}",
        Remedy.Steps("check its daemon with 'systemctl status meshnet'. If that runs, 'meshnet doctor' tests whether a "
            + "firewall blocks gossip"));

    public static readonly ProblemType<(string outcome, string host, string error)> SiteSilent = new(
        HostSilent, "{outcome}{host} did not report its state: {error}", Remedy.Steps("check that its daemon runs, and that of an open host, which relays gossip between sites"));

    public static readonly ProblemType<(string host, string peer, string advice)> NoPath = new(
        PathProblems.NoPath, "{host} has no path to {peer}", Remedy.Steps("{advice}"));

    public static readonly ProblemType<(string link, string host, string address)> UnderlayDown = new(
        "underlay-altered",
        Severity.Critical,
        "{link} of {host}, which has its address {address}, is down", Remedy.Fix("ip link set {link} up"))
    {
        Help = "A host's interface, route or static neighbour entry cuts it off from another host. Trace prints the "
            + "command that repairs it.",
    };

    public static readonly ProblemType<(string host, string peer, string command)> RouteRejects = new(
        UnderlayDown,
        "{host} has a route that rejects packets for {peer}", Remedy.Fix("ip route del {command}"));

    public static readonly ProblemType<(string peer, string host, string command)> RouteOverrides = new(
        RouteRejects, "{peer} cannot be reached from {host}, where a route overrides the link that they share", Remedy.Fix("ip route del {command}"));

    public static readonly ProblemType<(string host, string peer)> NoHostRoute = new(
        RouteRejects, "{host} has no route to {peer}", Remedy.Steps("see 'ip route', and add the route to that host"));

    public static readonly ProblemType<(string host, string peer, string other)> NoTunnel = new(
        PathProblems.NoPath,
        "{host} has no tunnel to {peer}: WireGuard is missing on one of the two, or could not be set up",
        Remedy.Steps("see 'meshnet status', and the same on {other}"));

    public static readonly ProblemType<(string host, int port, string peer, string command)> HostFirewallOutbound = new(
        DataPathProblems.VxlanBlocked,
        "firewall rules on {host} drop UDP {port} to {peer}, which carries the containers' packets: 'nft list ruleset' shows them",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<(string host, string peer, string address, string command)> HostFirewallInbound = new(
        HostFirewallOutbound, "firewall rules on {host} drop all packets from {peer} ({address}): 'nft list ruleset' shows them", Remedy.Fix("{command}"));

    public static readonly ProblemType<(string peer, string host, string command)> StaticNextHop = new(
        UnderlayDown,
        "{peer} cannot be reached from {host}, which has a static neighbour entry for the next hop",
        Remedy.Fix("ip neigh del {command}"));

    public static readonly ProblemType<(string peer, string host, string other)> HostUnreachable = new(
        MemberProblems.Unreachable,
        "{peer} cannot be reached from {host}: it answers neither pings nor connections",
        Remedy.Steps("check that {other} is up, and the network between the two; the same 'meshnet trace' there checks its own firewall"));

    public static readonly ProblemType<string> HostDead = new(
        MemberProblems.Unreachable,
        "{host} is unreachable: it did not report its state, and this host counts it as dead",
        Remedy.Steps("check that this host is on and has its network, and then see 'meshnet status' there"));

    public static readonly ProblemType<(string host, string peer, string address)> SenderRefused = new(
        PortRules,
        "{host} refuses VXLAN packets from {peer}: its rules do not have {address} among the members' addresses",
        Remedy.Fix("systemctl restart meshnet"));

    public static readonly ProblemType<(string peer, string host)> TunnelSilent = new(
        PathProblems.NoPath,
        "{peer} does not answer {host} inside WireGuard",
        Remedy.Steps("allow WireGuard's UDP port (7949 by default) out of both hosts' sites, and into each open host, their relay included"));

    public static readonly ProblemType<(int port, string peer, string host, string command)> WireGuardLost = new(
        DataPathProblems.WireGuardBlocked,
        "UDP {port} from {peer}, by which WireGuard carries the containers' packets, is lost in transit to {host}, or its answers are: 'nft list ruleset' on "
            + "both hosts shows their rules; if none drops it, check the network between them",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<(int port, string peer, string host, string command)> VxlanLost = new(
        DataPathProblems.VxlanBlocked,
        "UDP {port} from {peer}, which carries the containers' packets, does not arrive at {host}: 'nft list ruleset' there shows its rules; if none drops it, "
            + "check the network between the hosts",
        Remedy.Fix("{command}"));

    /// <summary>Those with a code of their own. The others say more about a problem that the daemon reports too.</summary>
    public static ImmutableArray<ProblemType> All { get; } =
    [
        NotRunning, InterfaceDown, PortRules,
        NotReplicated, PingsIgnored, ContainerFirewall, ForeignTable, Unexplained, HostSilent, UnderlayDown,
        ClientNotConfigured, ClientNotConnected, ClientSilent,
        PortDenied, NotListening, ConnectionFailed, SiteFails,
    ];
}
