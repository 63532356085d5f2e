using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>A container that has a policy.</summary>
/// <param name="LetsIn">Its allow rules, as written in the label <c>meshnet.allow</c>.</param>
/// <param name="DryRun">Denied packets are delivered anyway.</param>
/// <param name="Refused">Traffic denied within the last hour.</param>
public sealed record PolicyRow(
    string Network, string Container, ImmutableArray<string> LetsIn, bool DryRun, ImmutableArray<RefusedRow> Refused)
{
    /// <summary>Where the container may connect. A row that has this says nothing about inbound traffic.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LetsOut { get; init; }

    /// <summary>The ways by which clients from outside the mesh reach the container.</summary>
    public ImmutableArray<OutsideRow> Outside { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The label has an invalid entry, so it allows less than was meant. A problem names the entry.</summary>
    public bool Invalid { get; init; }

    /// <summary>The container has ended or lost its rules, and the row has only its refusals.</summary>
    public bool Ended { get; init; }

    /// <summary>The row is about another host, for which this one is an exit host.</summary>
    public bool IsExit { get; init; }
}

/// <param name="Way">Such as "published port 8080/tcp".</param>
/// <param name="Allows">"anybody", "nobody", or the allow rules that apply there.</param>
public sealed record OutsideRow(string Way, string Allows);

/// <param name="From">The sending container, its MAC if it is unknown, or an outside address.</param>
/// <param name="What">"tcp/5432", or "ping".</param>
public sealed record RefusedRow(string From, string What, long Packets)
{
    /// <summary>The destination, if that is not the row's container.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? To { get; init; }

    /// <summary>The domain names by which the container looked the destination up.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>When the last packet came.</summary>
    public DateTimeOffset? Last { get; init; }

    /// <summary>The exit host's firewall or routes dropped the packets, and not its list.</summary>
    public bool Dropped { get; init; }
}

/// <summary>Whether one container may connect to another.</summary>
/// <param name="Reason">The explanation and, if denied, the remedy.</param>
public sealed record PolicyAnswer(string Network, string From, string To, string Port, bool Allowed, string Reason)
{
    /// <summary>The answering host would refuse this outbound connection, but delivers it in a dry run.</summary>
    public bool DryRun { get; init; }

    /// <summary>The address that the container got for a domain name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Address { get; init; }

    /// <summary>The name is listed, but that address opens only when the container itself looks it up.</summary>
    public bool NeedsLookup { get; init; }

    /// <summary>The exit host or edge from which the connection leaves.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Exit { get; init; }

    /// <summary>That exit does not answer the container's host.</summary>
    public bool ExitUnreachable { get; init; }

    /// <summary>Why the connection does not pass the container's egress list at all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Bypass { get; init; }
}

/// <summary>What policies denied on all hosts within the last hour.</summary>
/// <param name="Policies">How many endpoints have a policy.</param>
/// <param name="Refusals">Those with the most packets first.</param>
/// <param name="Omitted">How many more there are.</param>
/// <param name="SilentHosts">Hosts that have containers with a policy, and did not respond.</param>
public sealed record RefusalReport(int Policies, ImmutableArray<RefusalRow> Refusals, int Omitted, ImmutableArray<string> SilentHosts);

/// <summary>Packets that a container's policy denied.</summary>
/// <param name="Host">The host that denied them.</param>
/// <param name="From">The sending container, or its MAC if it is unknown.</param>
/// <param name="To">The receiving container or address.</param>
/// <param name="What">"tcp/5432", or "ping".</param>
/// <param name="DryRun">The packets were delivered anyway.</param>
public sealed record RefusalRow(string Host, string Network, string From, string To, string What, long Packets, bool DryRun)
{
    /// <summary>The domain names by which the container looked the address up.</summary>
    public string? Name { get; init; }
}
