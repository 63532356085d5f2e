namespace MeshNet.Contracts;

/// <summary>Adds an edge: a server outside the mesh that forwards its ports to the hosts.</summary>
/// <param name="Name">What labels call it after the '@'.</param>
/// <param name="Address">Its IPv4 address or DNS name, with WireGuard's UDP port unless that is 7951.</param>
public sealed record EdgeRequest(string Name, string Address);

/// <summary>Asks for a new file for an edge, after hosts have joined or left.</summary>
public sealed record EdgeRenewal(string Name);

/// <summary>What an edge's server runs.</summary>
/// <param name="Port">WireGuard's UDP port on the server.</param>
/// <param name="Text">The file for wg-quick. The first one has the server's private key, which no host stores.</param>
/// <param name="MissingHosts">The hosts that the file lacks.</param>
public sealed record EdgeFile(string Name, string Address, int Port, string Text, ImmutableArray<string> MissingHosts);

/// <summary>An edge, as one host sees it.</summary>
/// <param name="Address">The server's address or name, and WireGuard's UDP port.</param>
/// <param name="Ports">The ingress ports that name the edge, such as "443/tcp".</param>
/// <param name="Hosts">The members in its newest file.</param>
/// <param name="State">
/// "connected", "connecting", "unreachable", "outdated" (the server lacks the newest file's rules), "blocked" (it
/// forwards nothing) or "unlisted" (the newest file lacks this host).
/// </param>
public sealed record EdgeRow(
    string Name, string Address, ImmutableArray<string> Ports, ImmutableArray<string> Hosts, string State)
{
    public const string Connected = "connected";

    /// <summary>The link on which this host gets the edge's traffic; null if it has no tunnel.</summary>
    public string? Interface { get; init; }

    /// <summary>The IPv4 address that this host dials; null if it has none.</summary>
    public string? ResolvedAddress { get; init; }

    /// <summary>The round-trip time through the tunnel; null if the server does not answer.</summary>
    public double? Milliseconds { get; init; }

    /// <summary>Whether this host has lately had a visitor at the TCP port of the query; null without one.</summary>
    public bool? HasVisitor { get; init; }

    /// <summary>The TCP ports at which a probe or a visitor from outside has arrived in the last minutes.</summary>
    public ImmutableArray<string> WorkingPorts { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The TCP ports that do not answer from outside.</summary>
    public ImmutableArray<string> ClosedPorts { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The TCP ports at which a program on the server answers.</summary>
    public ImmutableArray<string> TakenPorts { get; init => field = value.IsDefault ? [] : value; } = [];

    public string Summary() => State switch
    {
        Connected => string.Create(CultureInfo.InvariantCulture, $"connected, {Milliseconds:0.0} ms"),
        "outdated" => "reachable, but without the newest file's rules",
        "blocked" => "reachable, but it forwards nothing",
        "unlisted" => "not connected, because its file lacks this host",
        _ => State,
    };
}
