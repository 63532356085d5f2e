using Akka.Event;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Logging;
using MeshNet.Hosting.Transport;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Hosting.Configuration;

/// <summary>All settings of a node, validated. Documented in <c>hocon/reference.conf</c> and built by <see cref="SettingsLoader"/>.</summary>
public sealed record MeshNetSettings
{
    /// <summary>Where other nodes reach this one; null: chosen by route.</summary>
    public required IPAddress? Advertise { get; init; }

    /// <summary>Set instead of <see cref="Advertise"/> if the setting is an interface or a subnet.</summary>
    public AddressPattern? AdvertisePattern { get; init; }

    /// <summary>Null if this host does not look for its mesh by itself.</summary>
    public BootstrapSettings? Bootstrap { get; init; }

    /// <summary>This host's name in the mesh; null for the one that it has, or else its hostname.</summary>
    public string? Name { get; init; }

    /// <summary>The public address of a host behind 1:1 NAT; else null.</summary>
    public required string? AdvertiseExternal { get; init; }

    public required int GossipPort { get; init; }

    public required int VxlanPort { get; init; }

    public required string StateDirectory { get; init; }

    public required string RunDirectory { get; init; }

    public required string DockerSocket { get; init; }

    public required string PluginSocket { get; init; }

    public required LogLevel LogLevel { get; init; }

    public required LogFormat LogFormat { get; init; }

    /// <summary>In bytes; null: the MTU of the link that carries the advertised address.</summary>
    public required int? UnderlayMtu { get; init; }

    /// <summary>The largest datagram, in bytes, including AEAD overhead.</summary>
    public required int DatagramBytesMax { get; init; }

    public required PacketNetworkOptions Packets { get; init; }

    public required SwimOptions Membership { get; init; }

    /// <summary>Excludes the first VNI, which is derived from the mesh's id.</summary>
    public required MeshSettings Mesh { get; init; }

    public required DriverSettings Driver { get; init; }

    public required TunnelSettings Tunnel { get; init; }

    public required NatSettings Nat { get; init; }

    public ClearTextPolicy ClearText { get; init; } = ClearTextPolicy.Default;

    public IngressLimits Ingress { get; init; } = IngressLimits.None;

    /// <summary>The destinations for which this host is an exit host.</summary>
    public EgressList ExitFor { get; init; } = EgressList.None;

    public required DnsSettings Dns { get; init; }

    public required GatewayBridgeSettings GatewayBridge { get; init; }

    public required ManagementSettings Management { get; init; }

    public required DockerApiSettings DockerApi { get; init; }

    /// <summary>Where problems are posted; null for nowhere. It is a secret.</summary>
    public Uri? Webhook { get; init; }

    /// <summary>This host takes part in mesh-wide commands.</summary>
    public required bool Admin { get; init; }
}

/// <summary>The mesh's read-only Docker API: <c>meshnet.docker-api</c>.</summary>
/// <param name="LabelPrefixes">Labels of this host's containers that begin with one of these are replicated.</param>
public sealed record DockerApiSettings(string Socket, ImmutableArray<string> LabelPrefixes);

/// <summary>The tunnels of encrypted networks: <c>meshnet.overlay</c>.</summary>
/// <param name="Port">Their UDP port on this host.</param>
/// <param name="UsesProgram">Use wireguard-go instead of in-kernel WireGuard.</param>
/// <param name="ClientPort">The UDP port for WireGuard clients.</param>
public sealed record TunnelSettings(int Port, bool UsesProgram, int ClientPort);

/// <summary>NAT traversal: <c>meshnet.nat</c>.</summary>
/// <param name="Relays">This host forwards the containers' packets of others.</param>
/// <param name="Punches">It takes part in hole punching.</param>
public sealed record NatSettings(bool Relays, bool Punches);

/// <summary>DNS for containers: <c>meshnet.dns</c>.</summary>
/// <param name="Upstreams">The DNS servers for external names; empty: the servers in the host's resolver file.</param>
/// <param name="AliveInterval">The interval of the heartbeat that keeps a sandbox's DNS redirected to us.</param>
/// <param name="FailOpen">How long after the last heartbeat a sandbox uses Docker's resolver again.</param>
/// <param name="TimeToLive">How long an answer may be cached.</param>
/// <param name="HostPort">The port on 127.0.0.1 at which the host resolves the names of exposed networks.</param>
public sealed record DnsSettings(
    IReadOnlyList<IPEndPoint> Upstreams, TimeSpan AliveInterval, TimeSpan FailOpen, TimeSpan TimeToLive, int HostPort);

/// <summary>The containers' egress: <c>meshnet.egress</c>.</summary>
/// <param name="Gateway">Which bridge plugin containers use.</param>
/// <param name="Bridges">The bridges' subnets and timers.</param>
public sealed record GatewayBridgeSettings(GatewayKind Gateway, GatewaySettings Bridges);

/// <summary>The bridge that provides egress for plugin containers.</summary>
public enum GatewayKind
{
    /// <summary>Docker's docker_gwbridge.</summary>
    Docker,

    /// <summary>Our meshnet_gwbridge.</summary>
    MeshNet,
}

/// <summary>The HTTP interface: <c>meshnet.management</c>.</summary>
/// <param name="Listen">Where it listens.</param>
/// <param name="IsReadOnly">Every method that changes something is refused.</param>
/// <param name="Token">The bearer token for write requests; null if none are allowed.</param>
public sealed record ManagementSettings(IPEndPoint Listen, bool IsReadOnly, string? Token)
{
    /// <summary>What every path begins with, such as <c>/meshnet-one</c>; empty for nothing.</summary>
    public string BasePath { get; init; } = "";

    /// <summary>For TLS; null: without.</summary>
    public CertificateFiles? Certificate { get; init; }

    /// <summary>The rate limit per client, with bursts of twice as many.</summary>
    public int RequestsPerSecond { get; init; } = 100;

    /// <summary>The limit on open event streams.</summary>
    public int StreamsMax { get; init; } = 64;

    /// <summary>Omits the token: settings get printed.</summary>
    public override string ToString() => $"{Listen}, {(IsReadOnly ? "read-only" : "writable with a token")}";
}

/// <summary>Paths of a certificate, with its chain, and of its private key; both PEM.</summary>
public sealed record CertificateFiles(string Certificate, string Key);
