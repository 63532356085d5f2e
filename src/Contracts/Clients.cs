namespace MeshNet.Contracts;

/// <summary>A WireGuard client to add to this host.</summary>
/// <param name="Name">Its name in DNS and in allow rules.</param>
/// <param name="Networks">The names of the networks that it may reach.</param>
/// <param name="PublicKey">In Base64, as <c>wg pubkey</c> prints it.</param>
/// <param name="TtlSeconds">When its access ends; 0 for never.</param>
/// <param name="Endpoint">Where it reaches this host, as HOST[:PORT] or an edge; empty for the advertised name or address, or behind NAT an edge.</param>
/// <param name="To">The only services that it may reach, as in "photos tcp/80,443, wiki"; null for all.</param>
public sealed record ClientRequest(
    string Name,
    ImmutableArray<string> Networks,
    string PublicKey,
    int TtlSeconds = 0,
    string Endpoint = "",
    string? To = null);

/// <summary>The values of a new client's WireGuard configuration.</summary>
/// <param name="Addresses">The client's own, with the prefix lengths of their subnets.</param>
/// <param name="HostKey">The public key of its peer, this host.</param>
public sealed record ClientConfiguration(
    string Name, ImmutableArray<string> Addresses, ImmutableArray<string> Dns, int Mtu, string HostKey, string Endpoint, ImmutableArray<string> AllowedIPs)
{
    /// <summary>The DNS search domains, through which short names resolve.</summary>
    public ImmutableArray<string> SearchDomains { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The edge through which it connects; null if it connects to the host itself.</summary>
    public string? Edge { get; init; }

    /// <summary>What it can reach, in words.</summary>
    public string? Reach { get; init; }

    /// <summary>The configuration file. Only <c>meshnet client add</c> fills it in, because the daemon never sees the private key.</summary>
    public string Text { get; init; } = "";
}

/// <summary>One line of <c>meshnet client ls</c>.</summary>
/// <param name="Node">The host that it connects to.</param>
/// <param name="Expires">Null for never.</param>
public sealed record ClientRow(string Name, string Node, ImmutableArray<string> Networks, ImmutableArray<string> Addresses, string PublicKey, DateTime? Expires)
{
    /// <summary>The only services that it may reach; null if it may reach its whole networks.</summary>
    public string? To { get; init; }

    /// <summary>Null if it is not known, because the client's host was not asked or did not answer.</summary>
    public ClientTrafficRow? Traffic { get; init; }
}

/// <summary>What a client's host has counted since it booted.</summary>
/// <param name="LastHandshake">Null if the client has not connected.</param>
/// <param name="ReceivedBytes">From the client.</param>
/// <param name="SentBytes">To the client.</param>
public sealed record ClientTrafficRow(DateTime? LastHandshake, long ReceivedBytes, long SentBytes);
