using Akka.Event;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Node.Logging;
using MeshNet.Node.Transport;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Node.Configuration;

/// <summary>
/// Everything that can be set on a node, checked. <c>hocon/reference.conf</c> says of each what it is for; made by
/// <see cref="SettingsLoader"/>.
/// </summary>
public sealed record MeshNetSettings
{
    /// <summary>Where other nodes reach this one; null: chosen by route.</summary>
    public required IPAddress? Advertise { get; init; }

    /// <summary>Where the others reach this host, if something on the way translates its own address; else null.</summary>
    public required IPAddress? AdvertiseExternal { get; init; }

    public required int GossipPort { get; init; }

    public required int VxlanPort { get; init; }

    public required string StateDirectory { get; init; }

    public required string RunDirectory { get; init; }

    public required string DockerSocket { get; init; }

    public required string PluginSocket { get; init; }

    public required LogLevel LogLevel { get; init; }

    public required LogFormat LogFormat { get; init; }

    /// <summary>In bytes; null: that of the link which carries the advertised address.</summary>
    public required int? UnderlayMtu { get; init; }

    /// <summary>The largest datagram, in bytes, seal included.</summary>
    public required int DatagramBytesMax { get; init; }

    public required PacketNetworkOptions Packets { get; init; }

    public required SwimOptions Membership { get; init; }

    /// <summary>Without the VNI's start, which the cluster's id decides.</summary>
    public required MeshSettings Mesh { get; init; }

    public required DriverSettings Driver { get; init; }

    public required TunnelSettings Tunnel { get; init; }

    public required DnsSettings Dns { get; init; }

    public required GatewayBridgeSettings GatewayBridge { get; init; }

    public required ManagementSettings Management { get; init; }

    /// <summary>This host takes part in mesh-wide commands.</summary>
    public required bool Admin { get; init; }
}

/// <summary>The tunnels of encrypted networks: <c>meshnet.overlay</c>.</summary>
/// <param name="Port">Their UDP port on this host.</param>
/// <param name="UsesProgram">They are made by the program wireguard-go instead of the kernel.</param>
public sealed record TunnelSettings(int Port, bool UsesProgram);

/// <summary>Names of containers: <c>meshnet.dns</c>.</summary>
/// <param name="Upstreams">Who resolves outside names; empty: the servers in the host's resolver file.</param>
/// <param name="AliveInterval">How often a sandbox is told that we answer.</param>
/// <param name="FailOpen">How long after the last such message a sandbox uses Docker's resolver again.</param>
/// <param name="TimeToLive">How long an answer may be remembered.</param>
public sealed record DnsSettings(
    IReadOnlyList<IPEndPoint> Upstreams, TimeSpan AliveInterval, TimeSpan FailOpen, TimeSpan TimeToLive);

/// <summary>The containers' way to the outside world: <c>meshnet.egress</c>.</summary>
/// <param name="Gateway">Whose bridge plugin containers use.</param>
/// <param name="Bridges">How the bridges are kept.</param>
public sealed record GatewayBridgeSettings(GatewayKind Gateway, GatewaySettings Bridges);

/// <summary>Whose bridge gives plugin containers their way out.</summary>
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
/// <param name="Token">What a changing request must carry; null when none may.</param>
public sealed record ManagementSettings(IPEndPoint Listen, bool IsReadOnly, string? Token)
{
    /// <summary>What every path begins with, such as <c>/meshnet-one</c>; empty for nothing.</summary>
    public string BasePath { get; init; } = "";

    /// <summary>For TLS; null: without.</summary>
    public CertificateFiles? Certificate { get; init; }

    /// <summary>From one client, on average; twice as many may come at once.</summary>
    public int RequestsPerSecond { get; init; } = 100;

    /// <summary>How many answers that never end may be under way.</summary>
    public int StreamsMax { get; init; } = 64;

    /// <summary>Without the token: settings get printed.</summary>
    public override string ToString() => $"{Listen}, {(IsReadOnly ? "read-only" : "writable with a token")}";
}

/// <summary>Paths of a certificate, with its chain, and of its private key; both PEM.</summary>
public sealed record CertificateFiles(string Certificate, string Key);
