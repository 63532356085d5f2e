using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Netlink;
using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Daemon.Metrics;

/// <summary>
/// The daemon's own metrics, with name, unit and help. They are read from its statistics at each scrape, and count
/// from its start. <see cref="Latencies"/> and the features have the others.
/// </summary>
public static class Instruments
{
    private const string Addresses = "meshnet.addresses";
    private const string Endpoints = "meshnet.endpoints";
    private const string PeerPaths = "meshnet.peer.path";
    private const string PeerRoundTrips = "meshnet.peer.round_trip";
    private const string Bytes = "By";

    /// <summary>Series by peer grow with the square of the hosts, so larger meshes have them only for the pairs that are not plain.</summary>
    private const int PlainPeersMax = 50;

    /// <summary>Creates the observable instruments. They are disposed with the meter.</summary>
    internal static void Observe(FigureReader read)
    {
        read.AllowSeries(FigureReader.NetworkSeriesMax, Addresses, Endpoints);
        read.AllowSeries(FigureReader.PeerSeriesMax, PeerPaths, PeerRoundTrips);
        ObserveMesh(read);
        ObservePaths(read);
        ObserveAdmin(read);
        ObserveGossip(read);
        ObserveHost(read);
    }

    private static void ObserveMesh(FigureReader read)
    {
        read.Gauge("meshnet.members", "Hosts of the mesh as this one sees them, itself included: alive, suspect or dead.", now => new()
        {
            { now.Count(MemberStatus.Alive), "state", "alive" },
            { now.Count(MemberStatus.Suspect), "state", "suspect" },
            { now.Count(MemberStatus.Dead), "state", "dead" },
        });
        read.Counter("meshnet.probes", "Failure detection probes sent.", now => new() { now.Told?.Swim?.ProbesSent });
        read.Counter("meshnet.probes.failed", "Probes that got neither a direct nor an indirect answer.", now => new() { now.Told?.Swim?.ProbesFailed });
        read.Counter("meshnet.suspicions", "Suspicions of any host, whichever host raised them.", now => new() { now.Told?.Swim?.Suspicions });
        read.Counter("meshnet.refutations", "Suspicions that the suspected host refuted.", now => new() { now.Told?.Swim?.Refutations });
        read.Gauge(Addresses, "Addresses for containers in the whole mesh: used, resting (recently released) or free.", now =>
            Values.Of(now.Told?.Gossip?.Addresses ?? [], use => new()
            {
                { use.Used, "network", use.Network, "state", "used" },
                { use.RecentlyReleased, "network", use.Network, "state", "resting" },
                { use.Free, "network", use.Network, "state", "free" },
            }));
        read.Gauge(Endpoints, "Containers of this host on a network.", now =>
            Values.Of(now.Told?.Gossip?.Addresses ?? [], use => new() { { use.Here, "network", use.Network } }));
    }

    private static void ObservePaths(FigureReader read)
    {
        read.Gauge("meshnet.paths", "Other hosts by the path to them: lan, direct, punched, relayed or none.", now => Values.Of(
            now.Paths.IsEmpty ? [] : Enum.GetValues<PathKind>().Select(Label.Of), kind => new() { { now.Paths.Count(known => known.Path.Kind == kind), "path", kind } }));
        read.Gauge("meshnet.paths.encryption", "Other hosts by the protection of the path to them: wireguard or clear.", now => Values.Of(
            now.Paths.IsEmpty ? [] : new[] { PathSummary.WireGuard, PathSummary.Clear },
            kind => new() { { now.Paths.Count(known => known.Path.DescribeEncryption() == kind), "encryption", kind.ToLowerInvariant() } }));
        read.Gauge(PeerPaths, $"Always 1; the path to a host is in the labels. With over {PlainPeersMax} other hosts, plain VXLAN paths are left out.", now =>
            Values.Of(Listed(now), known => new()
            {
                { 1, "peer", known.Peer.Name, "id", known.Peer.Id.ToShortString(), "path", known.Path.Kind, "relay", known.Path.Relay },
            }));
        read.Duration(PeerRoundTrips, "Round-trip time of those paths.", now =>
            Values.Of(Listed(now), known => new() { { (long?)(known.Path.RoundTripMs * 1000), "peer", known.Peer.Name, "id", known.Peer.Id.ToShortString() } }));

        static IEnumerable<(Member Peer, PathSummary Path)> Listed(Figures now) => now.Paths.Where(known => now.Paths.Length <= PlainPeersMax || !known.Path.IsPlain());
    }

    private static void ObserveAdmin(FigureReader read)
    {
        read.Gauge("meshnet.admin.members", "Members of this host's admin cluster: joining, up, quarantined or down.", now => new()
        {
            { now.Admin?.Count(AdminMemberStatus.Joining), "state", "joining" },
            { now.Admin?.Count(AdminMemberStatus.Up), "state", "up" },
            { now.Admin?.Count(AdminMemberStatus.Quarantined), "state", "quarantined" },
            { now.Admin?.Count(AdminMemberStatus.Down), "state", "down" },
        });
        read.Gauge("meshnet.admin.hosts", "Live hosts that should be in the admin cluster.", now => new() { now.Admin?.Hosts.Count });
        read.Counter("meshnet.admin.restarts", "Restarts of the admin system to rejoin the admin cluster.", now => new() { now.Admin?.Restarts });
        read.Counter("meshnet.admin.expulsions", "Restarts of the admin system after its removal from the admin cluster.", now => new() { now.Admin?.Expulsions });
    }

    private static void ObserveGossip(FigureReader read)
    {
        read.Counter("meshnet.gossip.messages", "Gossip messages sent and received.", now => Values.Of(now.Told?.Transport?.Traffic, traffic => new()
        {
            { traffic.Value.MessagesSent, "kind", Label.Of(traffic.Key), "direction", "sent" },
            { traffic.Value.MessagesReceived, "kind", Label.Of(traffic.Key), "direction", "received" },
        }));
        read.Counter("meshnet.gossip", "Bytes of gossip messages, including encryption overhead.", now => Values.Of(now.Told?.Transport?.Traffic, traffic => new()
        {
            { traffic.Value.BytesSent, "kind", Label.Of(traffic.Key), "direction", "sent" },
            { traffic.Value.BytesReceived, "kind", Label.Of(traffic.Key), "direction", "received" },
        }), Bytes);
        read.Counter("meshnet.gossip.drops", "Gossip messages dropped, mostly on arrival.", now =>
            Values.Of(now.Told?.Transport?.Dropped, drop => new() { { drop.Value, "reason", Label.Of(drop.Key) } }));
        read.Gauge("meshnet.records", "Records in this host's replica of the mesh's state.", now => new() { now.Told?.Gossip?.Records });
    }

    private static void ObserveHost(FigureReader read)
    {
        read.Gauge("meshnet.build.info", "Always 1; the version is in the label.", now => new() { { 1, "version", now.Status.Version } });
        read.Gauge("meshnet.ready", "1 while this host is in a mesh and ready to serve, else 0.", now => new() { now.Status.State == HostState.Ready });
        read.Gauge("meshnet.problems", "Problems that 'meshnet status' lists.", now => new() { now.Status.Problems.Length });
        // A family of its own: as samples of meshnet_problems they would double its sum and repeat its alerts.
        read.Gauge("meshnet.problems.by_code", "Problems by code and severity (warning or critical). A code without problems has no sample.", now =>
            Values.Of(now.Problems.CountBy(problem => (problem.Type.Code, problem.Type.Severity)),
                type => new() { { type.Value, "code", type.Key.Code, "severity", Label.Of(type.Key.Severity) } }));
        read.Gauge("meshnet.docker.up", "1 while this host's Docker engine is reachable, else 0.", now => new() { now.Told?.Docker?.Reachable });
        read.Counter("meshnet.netlink.requests", "Netlink requests sent to the kernel.", _ => new() { NetlinkCounters.Requests });
        read.Counter("meshnet.netlink.errors", "Netlink requests that failed. ENOENT and EEXIST are often expected.", _ =>
            Values.Of(NetlinkCounters.Refusals, refused => new() { { refused.Value, "error", refused.Key } }));
        read.Counter("meshnet.repairs", "Kernel objects restored after an outside change; part guard is the VXLAN firewall, and tunnel is WireGuard.", now =>
            Values.Of(now.Told?.Repairs, repairs => new() { { repairs.Value, "part", repairs.Key } }));
        read.Counter("meshnet.refused.packets", "Packets dropped: sent to the VXLAN port by a non-member (stranger) or a container, or spoofed.", now => new()
        {
            { now.Told?.Driver?.Refused.Strangers, "sender", "stranger" },
            { now.Told?.Driver?.Refused.Containers, "sender", "container" },
            { now.Told?.Driver?.Refused.Spoofed, "sender", "spoofed" },
        });
    }
}
