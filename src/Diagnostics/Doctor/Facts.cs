using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Linux.Nftables;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>What the local daemon reports. A failed request adds a problem and leaves the rest intact.</summary>
/// <param name="IsWhole">All requests succeeded, so the lists are complete.</param>
public sealed record MeshFacts(
    bool IsWhole,
    string State,
    string Name,
    string Address,
    ImmutableArray<ProblemDetail> Problems,
    ImmutableArray<NodeRow> Nodes,
    ImmutableArray<NetworkRow> Networks,
    ImmutableArray<EndpointRow> Endpoints,
    ImmutableArray<PathRow> Paths)
{
    public ImmutableArray<PingRow> Pings { get; init; } = [];

    public ImmutableArray<PortRange> OpenIngress { get; init; } = [];

    public ImmutableArray<EdgeRow> Edges { get; init; } = [];

    /// <inheritdoc cref="StatusReport.External"/>
    public string? External { get; init; }

    /// <inheritdoc cref="StatusReport.ShutDownHosts"/>
    public ImmutableArray<string> ShutDownHosts { get; init; } = [];

    public bool IsInMesh => Name.Length > 0;

    /// <summary>The members ignore this host, so a probe would fail and blame a firewall.</summary>
    public bool IsRejected => State is HostState.Removed or HostState.ShutOut;

    /// <summary>This host is behind NAT or a firewall.</summary>
    public bool IsOutboundOnly => Nodes.Any(node => node.Self && node.IsOutboundOnly());

    public bool NeedsWireGuard => Nodes.Any(node => node.IsMember() && (node.IsOutboundOnly() || node.Tunnelled)) || EncryptedNetworks.Any();

    public IEnumerable<string> EncryptedNetworks => Networks.Where(network => DriverOptions.Of(network.Options).Encrypted == true).Select(network => network.Name);

    public static async Task<MeshFacts> ReadAsync(DaemonClient daemon, CancellationToken cancellation)
    {
        StatusReport status;
        try
        {
            status = await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);
        }
        catch (CliException silence)
        {
            return new(IsWhole: false, "no daemon", "", "", [Unavailable(silence.Message)], [], [], [], []);
        }

        if (status.NodeId.Length == 0)
        {
            return new(IsWhole: true, status.State, "", "", status.ProblemDetails, [], [], [], []);
        }

        List<string> missing = [];
        Task<NodeRow[]> nodes = RowsAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray);
        Task<NetworkRow[]> networks = RowsAsync("/meshnet/networks", ModelJson.Default.NetworkRowArray);
        Task<EndpointRow[]> endpoints = RowsAsync("/meshnet/endpoints", ModelJson.Default.EndpointRowArray);
        Task<PathRow[]> paths = RowsAsync("/meshnet/paths", ModelJson.Default.PathRowArray);
        Task<PingRow[]> pings = RowsAsync("/meshnet/pings", ModelJson.Default.PingRowArray);
        IngressRow[] ingress =
            await RowsAsync("/meshnet/ingress", ModelJson.Default.IngressRowArray);
        await Task.WhenAll(nodes, networks, endpoints, paths, pings);
        return new(
            missing.Count == 0,
            status.State,
            status.Node,
            status.Address,
            [.. status.ProblemDetails, .. missing.Distinct().Select(Unavailable)],
            [.. await nodes],
            [.. await networks],
            [.. await endpoints],
            [.. await paths])
        {
            OpenIngress = [.. ingress.Where(row => row.Open).Select(row => PortRange.Parse(row.Port)!.Value)],
            External = status.External,
            Edges = status.Edges,
            ShutDownHosts = [.. status.ShutDownHosts()],
            Pings = [.. await pings],
        };

        static ProblemDetail Unavailable(string error) => ProblemDetail.Of(DoctorProblems.DaemonUnavailable.Raise("", error));

        async Task<T[]> RowsAsync<T>(string path, JsonTypeInfo<T[]> type)
        {
            try
            {
                return await daemon.GetAsync(path, type, cancellation);
            }
            catch (CliException silence)
            {
                lock (missing)
                {
                    missing.Add(silence.Message);
                }

                return [];
            }
        }
    }
}

/// <summary>Objects that carry MeshNet's name, and what the mesh knows of them.</summary>
/// <param name="IsInMesh">The daemon is in a mesh, so only objects unknown to it are stale. Otherwise all are.</param>
/// <param name="Namespaces">Overlay namespaces, by network id.</param>
/// <param name="Links">MeshNet's links in the host namespace.</param>
/// <param name="UsedNetworks">Ids of the networks that this host has endpoints on.</param>
/// <param name="UsedLinks">The link names that this host's endpoints use.</param>
public sealed record StaleFacts(
    bool IsInMesh,
    ImmutableArray<string> Namespaces,
    ImmutableArray<string> Links,
    ImmutableArray<string> UsedNetworks,
    ImmutableArray<string> UsedLinks);

/// <summary>The subnets in use on this host.</summary>
/// <param name="Overlays">The networks of the mesh by name.</param>
/// <param name="Others">Host routes and other drivers' networks, each with a description.</param>
public sealed record SubnetFacts(ImmutableArray<(string Name, Block Subnet)> Overlays, ImmutableArray<(string What, Block Subnet)> Others);

/// <summary>The results of probing the path to another host.</summary>
/// <param name="Status">The membership status: alive, suspect or dead.</param>
/// <param name="StreamRefusal">Why the TCP connection to its gossip port failed; null on success.</param>
/// <param name="PacketBytesWanted">The path's MTU as the daemon has it.</param>
/// <param name="PacketBytesMax">The largest packet that came back unfragmented, in bytes; 0 when none did, null if the daemon sent none.</param>
/// <param name="Paths">The two daemons' port probes; null if this host's daemon ran none.</param>
public sealed record PeerProbe(
    string Name,
    IPEndPoint Address,
    string Status,
    string? StreamRefusal,
    int PacketBytesWanted,
    int? PacketBytesMax,
    PathRow? Paths)
{
    /// <summary>Whether it is reachable through WireGuard; null if there is no tunnel to it.</summary>
    public bool? IsReachableInTunnel { get; init; }

    /// <summary>A rule of this host drops datagrams to its gossip port.</summary>
    public bool IsGossipDroppedHere { get; init; }

    /// <summary>A rule of this host drops packets to its VXLAN port.</summary>
    public bool IsVxlanDroppedHere { get; init; }

    /// <summary>The path of a pair that is not plain, which is reported instead of probed; null for a plain pair.</summary>
    public PathSummary? Indirect { get; init; }

    /// <summary>False if either host is behind NAT or a firewall: their gossip then uses only UDP.</summary>
    public bool UsesTcp { get; init; } = true;
}

/// <summary>One feature that the data path needs from the kernel.</summary>
/// <param name="Module">The kernel module that provides it.</param>
/// <param name="Refusal">The kernel's error from the probe; null if it works.</param>
public sealed record KernelFeature(string Name, string Module, string? Refusal)
{
    /// <summary>Set where the feature is one of our nftables tables.</summary>
    public TableSample? Table { get; init; }
}

/// <summary>The ports that hosts reach each other on.</summary>
/// <param name="Tunnel">WireGuard's, for encrypted networks and hosts behind NAT.</param>
public sealed record Ports(int Gossip, int Vxlan, int Tunnel)
{
    public override string ToString() => $"UDP and TCP {Gossip} (gossip) and UDP {Vxlan} (VXLAN)";
}
