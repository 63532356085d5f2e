using MeshNet.Actors.Paths;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Paths;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>What <c>meshnet doctor</c> can find.</summary>
public static class DoctorProblems
{
    public static readonly ProblemType<(string feature, string error, string module)> KernelFeature = new(
        "kernel-feature-missing", Severity.Critical, "the kernel cannot create a {feature} ({error}), and overlays need it", Remedy.Fix("modprobe {module}"));

    public static readonly ProblemType<(string table, string error, string purpose)> TableRefused = new(
        "nftables-table-refused", Severity.Critical,
        "nftables refuses table {table} ({error}), which is needed for {purpose}",
        Remedy.Steps("install libnftables 0.9.8 or later, and all netfilter modules of the running kernel; after a kernel upgrade, reboot"));

    public static readonly ProblemType<string> NoWireGuard = new(
        TunnelProblems.Unavailable,
        "containers of this host cannot be in encrypted networks", Remedy.Steps("{advice}"));

    public static readonly ProblemType<NoValues> UnitDisabled = new(
        "unit-misconfigured",
        Severity.Warning,
        "meshnet.service does not start at boot", Remedy.Fix("systemctl enable meshnet.service"))
    {
        Help = "The daemon must start at boot, before dockerd, and in the host's mount namespace. Doctor says what "
            + "the unit lacks.",
    };

    public static readonly ProblemType<NoValues> NoUnit = new(
        UnitDisabled,
        "there is no unit meshnet.service: after a boot the daemon does not run, and dockerd waits 15 s for each call to it",
        Remedy.Steps("install the units as /usr/share/doc/meshnet/docs/getting-started/install.md says, then 'systemctl enable --now meshnet'"));

    public static readonly ProblemType<NoValues> NoSystemd = new(
        UnitDisabled,
        "this host was not booted by systemd, so the order of its services is unknown",
        Remedy.Steps("make sure that 'meshnet node' starts before dockerd"))
    {
        Severity = Severity.Notice,
    };

    public static readonly ProblemType<NoValues> UnitUnordered = new(
        UnitDisabled,
        "meshnet.service is not ordered before docker.service: at boot, dockerd waits 15 s for each of its networks and containers fail to start",
        Remedy.Steps("add Before=docker.service to the unit, then 'systemctl daemon-reload'"));

    public static readonly ProblemType<NoValues> UnitHidesMounts = new(
        UnitDisabled,
        "the unit gives the daemon its own mount namespace, in which it cannot see Docker's network namespaces",
        Remedy.Steps("remove PrivateMounts= and ProtectSystem= from the unit, then 'systemctl daemon-reload' and 'systemctl restart meshnet'"))
    {
        Severity = Severity.Critical,
    };

    public static readonly ProblemType<NoValues> ClockUnsynchronized = new(
        "clock-unsynchronized", Severity.Notice,
        "the clock is not synchronized; the mesh does not depend on it, but the hosts' logs are hard to compare",
        Remedy.Steps("timedatectl set-ntp true; with chrony: chronyc makestep"));

    public static readonly ProblemType<(string host, string offset)> ClockOffset = new(
        ClockUnsynchronized,
        "the clock of {host} is {offset} this host's; the mesh does not depend on it, but their logs are hard to compare",
        Remedy.Steps("on the host whose clock is wrong (check with 'date'): timedatectl set-ntp true; with chrony: chronyc makestep"));

    public static readonly ProblemType<(string settings, string command)> Networkd = new(
        "networkd-deletes-routes", Severity.Warning,
        "systemd-networkd deletes MeshNet's routes whenever it configures a link, because it has {settings} on: ingress, exported bridges, routed networks and narrow "
            + "paths then lose packets until the daemon restores the routes",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<string> StaleObjects = new(
        "stale-objects", Severity.Warning,
        "left over, not part of any mesh: {objects}",
        Remedy.Fix("systemctl restart meshnet") with { Advice = "wait 30 s for the daemon to remove them; if they stay, systemctl restart meshnet" });

    public static readonly ProblemType<string> StaleOutsideMesh = new(
        StaleObjects, "left over, not part of any mesh: {objects}", Remedy.Fix("meshnet reset"));

    public static readonly ProblemType<(string network, string subnet, string other, string otherSubnet, string command)> SubnetOverlap = new(
        ConflictProblems.HostSubnet,
        "network {network} ({subnet}) overlaps {other} ({otherSubnet}), which its containers cannot reach",
        Remedy.Steps("{command}, then create it with another --subnet"));

    public static readonly ProblemType<(string cause, Ports ports, string command)> PortsUntested = new(
        "ports-untested",
        Severity.Notice,
        "{cause}, and no other host has tested whether {ports} are open", Remedy.Fix("{command}"))
    {
        Help = "No other host or client could test a port or the advertised address. Repeat the test when one is "
            + "connected. It is a warning if this host lacks the programs to test its own firewall.",
    };

    public static readonly ProblemType<string> FirewallUntested = new(
        PortsUntested, "the firewall cannot be tested: {error}", Remedy.Steps("install iptables and libnftables"))
    {
        Severity = Severity.Warning,
    };

    public static readonly ProblemType<(string cause, int port, string command)> ClientPortUntested = new(
        PortsUntested,
        "{cause}, and no client is connected to show that UDP {port} is open", Remedy.Fix("{command}"));

    public static readonly ProblemType<(string cause, int port, string command)> PortClosed = new(
        DataPathProblems.VxlanBlocked,
        "{cause}, and UDP {port} arrives from no other host", Remedy.Fix("{command}"));

    public static readonly ProblemType<(string nat, string hosts, string advice)> NeedsRelay = new(
        "relay-needed", Severity.Notice, "{nat}; traffic to {hosts} needs a relay", Remedy.Steps("{advice}"));

    public static readonly ProblemType<(string address, string evidence)> ExternalWrong = new(
        "external-address-unreachable", Severity.Warning,
        "this host advertises {address}, but the other hosts do not reach it there: {evidence}",
        Remedy.Steps("set meshnet.advertise-external to this host's public address and restart the daemon; if the "
            + "address is right, forward and open MeshNet's ports"));

    public static readonly ProblemType<string> ExternalUntested = new(
        PortsUntested,
        "this host advertises {address}, which may be wrong: no host at another site could test it",
        Remedy.Steps("compare it with this host's public address, and run doctor again when such a host has joined"));

    public static readonly ProblemType<(string host, string advice)> NoPath = new(
        PathProblems.NoPath, "containers' packets have no path to {host}", Remedy.Steps("{advice}"));

    public static readonly ProblemType<(string host, IPEndPoint address, string error, string commands)> GossipTcpBlocked = new(
        DataPathProblems.VxlanBlocked,
        "no TCP connection to {host} ({address}): {error}; large messages do not get through",
        Remedy.Steps("on {host}, run the one for its firewall: {commands}. Then run 'meshnet doctor' again, which "
            + "needs TCP to test the UDP ports: they may be blocked too"));

    public static readonly ProblemType<string> PeerLate = new(
        PortsUntested,
        "the daemon of {host} did not report in time, so its UDP ports are not fully tested", Remedy.Steps("try again in a moment"));

    public static readonly ProblemType<(string host, string command, int port)> TunnelSilent = new(
        DataPathProblems.WireGuardBlocked,
        "{host} does not answer through WireGuard, which carries the packets of encrypted networks",
        Remedy.Steps("{command}allow UDP {port} in and out on both hosts, and in any firewall between them"));

    public static readonly ProblemType<(string host, string at)> PingsBlocked = new(
        "pings-blocked", Severity.Warning, "{host} ({at}) does not answer pings, so the MTU of the path is unknown", Remedy.Steps("allow ICMP echo between the hosts"));

    public static readonly ProblemType<(int wanted, string host, int bytes, string advice)> NarrowPath = new(
        "large-packets-dropped", Severity.Critical,
        "packets of {wanted} bytes do not reach {host}, but packets of {bytes} do: containers' large packets are dropped in transit",
        Remedy.Steps("{advice}"));

    public static readonly ProblemType<(int port, string host, string command)> GossipLostInbound = new(
        DataPathProblems.VxlanBlocked,
        "UDP {port} from {host} does not arrive here: 'nft list ruleset' shows the local rules; if none drops it, check the network between the hosts",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<(int port, string host, string commands)> GossipLostOutbound = new(
        GossipLostInbound,
        "UDP {port} from this host does not arrive at {host}: 'meshnet doctor' there tells whether its firewall drops it; if not, check the network between the hosts",
        Remedy.Steps("on {host}, run the one for its firewall: {commands}"));

    public static readonly ProblemType<(int port, string host, string command)> GossipDroppedHere = new(
        GossipLostInbound, "UDP {port} from this host does not arrive at {host}: a firewall rule on this host drops it, which 'nft list ruleset' shows", Remedy.Fix("{command}"));

    public static readonly ProblemType<(int port, string host, string command)> VxlanLostInbound = new(
        DataPathProblems.VxlanBlocked,
        "UDP {port} from {host}, which carries the containers' packets, does not arrive here: 'nft list ruleset' shows the local rules; if none drops it, "
            + "check the network between the hosts",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<(int port, string host, string commands)> VxlanLostOutbound = new(
        DataPathProblems.VxlanBlocked,
        "UDP {port} from this host, which carries the containers' packets, does not arrive at {host}: 'meshnet doctor' there tells whether its firewall "
            + "drops it; if not, check the network between the hosts",
        Remedy.Steps("on {host}, run the one for its firewall: {commands}"));

    public static readonly ProblemType<(int port, string host, string command)> VxlanDroppedHere = new(
        DataPathProblems.VxlanBlocked,
        "UDP {port} from this host, which carries the containers' packets, does not arrive at {host}: a firewall rule on this host drops it, which 'nft list ruleset' shows",
        Remedy.Fix("{command}"));

    public static readonly ProblemType<(string host, IPEndPoint address, string status, string advice)> PeerWithoutPath = new(
        MemberProblems.Unreachable, "{host} ({address}) does not answer gossip datagrams; its status here is {status}", Remedy.Steps("{advice}"));

    public static readonly ProblemType<(string host, IPEndPoint address, string status, int port, string command)> PeerBehindNatSilent = new(
        MemberProblems.Unreachable,
        "{host} ({address}) does not answer gossip datagrams; its status here is {status}",
        Remedy.Steps("check there that the daemon runs (systemctl status meshnet), and that both hosts reach UDP "
            + "{port} of an open host; if that has a new address, run 'meshnet join ADDRESS' on each host behind NAT; "
            + "if {host} is gone for good, run '{command}'"));

    public static readonly ProblemType<(string host, IPEndPoint address, string status, Ports ports)> PeerAnswersTcp = new(
        MemberProblems.Unreachable,
        "{host} ({address}) does not answer gossip datagrams; its status here is {status}. It accepts TCP connections, so a firewall drops UDP, or its daemon "
            + "hangs",
        Remedy.Steps("allow {ports} in and out on both hosts, and in any firewall between them"));

    public static readonly ProblemType<(string host, IPEndPoint address, string status, string error, Ports ports)> PeerAnswersPings = new(
        MemberProblems.Unreachable,
        "{host} ({address}) does not answer gossip datagrams; its status here is {status}. It answers pings, but not TCP ({error}), so its daemon is down or a "
            + "firewall is in between",
        Remedy.Steps("check there that the daemon runs (systemctl status meshnet), then allow {ports} in and out on both hosts, and in any firewall between them"));

    public static readonly ProblemType<(string host, IPEndPoint address, string status, string command)> PeerOff = new(
        MemberProblems.Unreachable,
        "{host} ({address}) does not answer gossip datagrams; its status here is {status}. It answers neither pings nor TCP, so it is off or cut off",
        Remedy.Steps("switch it on and check its network; if it is gone for good, run '{command}'"));

    public static readonly ProblemType<string> DaemonUnavailable = new("daemon-unavailable", Severity.Critical, "{error}", Remedy.Inspect("systemctl status meshnet"))
    {
        MessageHasAdvice = true,
        Help = "Start the daemon if it is stopped. If it is running, read its log with `journalctl -u meshnet`. The checks that need its answer were skipped.",
    };

    /// <summary>Those with a code of their own. The others say more about a problem that the daemon reports too.</summary>
    public static ImmutableArray<ProblemType> All { get; } =
    [
        KernelFeature, TableRefused, UnitDisabled, ClockUnsynchronized, Networkd,
        StaleObjects, PortsUntested, NeedsRelay, PingsBlocked, NarrowPath,
        DaemonUnavailable, ExternalWrong,
    ];
}
