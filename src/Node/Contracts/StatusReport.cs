using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>What <c>meshnet status</c> shows.</summary>
/// <param name="State">"not in a mesh", "joining", "ready", "quarantined" or "removed".</param>
/// <param name="Notices">What happened lately that someone should know, oldest first.</param>
/// <param name="Problems">Sentences about what is wrong and what to do; empty when all is well.</param>
public sealed record StatusReport(
    string Version,
    string State,
    string Node,
    string NodeId,
    string ClusterId,
    string Address,
    int NodesAlive,
    int NodesKnown,
    int Networks,
    int Endpoints,
    string Docker,
    ImmutableArray<string> Problems,
    ImmutableArray<string> Notices,
    ImmutableSortedDictionary<string, long> Counters)
{
    /// <summary>The family, interface and MTU that carry this host's packets to the others; empty outside a mesh.</summary>
    public string Underlay { get; init => field = value ?? ""; } = "";

    /// <summary>What a container's interface carries, in bytes: the smallest underlay of all hosts less the encapsulation; 0 outside a mesh.</summary>
    public int Mtu { get; init; }

    /// <summary>Of the networks in direct mode that have containers here: how their packets reach the other hosts. An earlier version says nothing.</summary>
    [JsonPropertyName("Ways")]
    public ImmutableArray<WayRow> Paths { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Whether packets of containers go past the overlays' bridges, and where not and why; empty without containers on a network.</summary>
    public string FastPath { get; init => field = value ?? ""; } = "";

    /// <summary>The ports that MeshNet's own gateway bridge publishes, of which Docker does not know.</summary>
    public ImmutableArray<PublishedRow> Published { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>How far the admin systems of the hosts have found together; null where <c>meshnet.admin.enabled</c> is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Admin { get; init; }

    /// <summary>Those of the problems that are not of this host alone: conflicts, members that do not answer, and removals.</summary>
    [JsonIgnore]
    public ImmutableArray<string> MeshProblems { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>How packets of a network go to another host.</summary>
/// <param name="Path">"direct" or "vxlan".</param>
/// <param name="Reason">Why not directly, as a sentence about the host; empty when they do.</param>
public sealed record WayRow(string Network, string Host, [property: JsonPropertyName("Way")] string Path, string Reason);

/// <summary>A port of this host that leads to a container.</summary>
/// <param name="Host">Address and port.</param>
public sealed record PublishedRow(string Container, int Port, string Protocol, string Host);

/// <summary>Something that is wrong in the mesh.</summary>
/// <param name="Text">What, and what to do about it.</param>
/// <param name="Hosts">Who says so.</param>
public sealed record ProblemRow(string Text, ImmutableArray<string> Hosts);
