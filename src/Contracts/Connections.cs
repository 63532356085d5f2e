namespace MeshNet.Contracts;

/// <summary>The rules and recorded connections of the containers of all hosts.</summary>
/// <param name="Containers">Those that have rules, are watched, or have records.</param>
/// <param name="SilentHosts">Hosts that have such containers, and did not respond.</param>
public sealed record ConnectionReport(
    ImmutableArray<ContainerAccess> Containers,
    ImmutableArray<VirtualIpRow> VirtualIps,
    ImmutableArray<string> SilentHosts);

/// <summary>The virtual IP of a service.</summary>
public sealed record VirtualIpRow(string Network, string Service, string Address);

/// <summary>A container's rules, and its recorded connections. The container may have ended.</summary>
/// <param name="Service">Its Compose service or first alias, or else its name.</param>
/// <param name="Networks">Its networks, joined by commas.</param>
/// <param name="Watched">It has or had the label <c>meshnet.watch</c>.</param>
public sealed record ContainerAccess(
    string Host,
    string Container,
    string Service,
    string Networks,
    bool Watched,
    ImmutableArray<ConnectionRow> Connections)
{
    /// <summary>Its Compose project; empty if it has none.</summary>
    public string Project { get; init; } = "";

    /// <summary>What it accepts, as in the label <c>meshnet.allow</c>; null for everything.</summary>
    public string? Allow { get; init; }

    /// <summary>Its egress list; null if it has none.</summary>
    public string? Egress { get; init; }

    /// <summary>The exit hosts that its new connections take, joined by commas; null for none.</summary>
    public string? ExitHosts { get; init; }

    /// <summary>How its outbound traffic can avoid the records, or its list; null if it cannot.</summary>
    public string? Bypass { get; init; }

    /// <summary>For how long it was watched while the daemon ran; null if that is not known.</summary>
    public long? WatchedSeconds { get; init; }

    /// <summary>It has ended or lost its rules. The rules shown are those that it was last watched with.</summary>
    public bool Ended { get; init; }

    /// <summary>One of its labels is invalid, so the rules shown lack entries.</summary>
    public bool Invalid { get; init; }

    /// <summary>Its records have reached a limit, so some may be missing.</summary>
    public bool Incomplete { get; init; }

    /// <summary>Its host delivers refused packets anyway.</summary>
    public bool DryRun { get; init; }
}

/// <summary>The connections between a container and one peer on one port.</summary>
/// <param name="Inbound">The peer is a sender on a mesh network, and not an outside destination.</param>
/// <param name="Peer">The latest sending container, or outside address.</param>
/// <param name="Names">The sender's service, or the domain names by which the container looked the address up.</param>
/// <param name="What">"tcp/5432", "ping" or "protocol 47".</param>
/// <param name="Count">Allowed connections, or refused packets.</param>
/// <param name="Last">When the latest was seen.</param>
public sealed record ConnectionRow(
    bool Inbound,
    string Peer,
    ImmutableArray<string> Names,
    string What,
    bool Allowed,
    long Count,
    DateTimeOffset Last);

/// <summary>The labels that permit what a watched service was seen to do.</summary>
/// <param name="Networks">Its networks, joined by commas.</param>
/// <param name="Allow">The value of <c>meshnet.allow</c>.</param>
/// <param name="Egress">The value of <c>meshnet.egress</c>.</param>
/// <param name="Notes">What to check before using them.</param>
public sealed record SuggestedLabels(
    string Service, string Networks, string Allow, string Egress, ImmutableArray<string> Notes)
{
    /// <summary>Its Compose project; empty if it has none.</summary>
    public string Project { get; init; } = "";
}
