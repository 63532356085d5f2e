using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>What <c>meshnet status</c> shows.</summary>
/// <param name="State">"not in a mesh", "joining", "ready", "quarantined" or "removed".</param>
/// <param name="Notices">Recent events of note, oldest first.</param>
/// <param name="Problems">What is wrong and what to do about it; empty when healthy.</param>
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

    /// <summary>The containers' MTU: the smallest underlay MTU of all hosts less the encapsulation; 0 outside a mesh.</summary>
    public int Mtu { get; init; }

    /// <summary>How each direct-mode network with local containers reaches the other hosts. Earlier versions omit it.</summary>
    [JsonPropertyName("Ways")]
    public ImmutableArray<WayRow> Paths { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Whether the eBPF fast path is on and, if not, where and why; empty without containers on a network.</summary>
    public string FastPath { get; init => field = value ?? ""; } = "";

    /// <summary>The ports published on MeshNet's own gateway bridge, which Docker does not know about.</summary>
    public ImmutableArray<PublishedRow> Published { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>How many hosts have joined the admin cluster; null if <c>meshnet.admin.enabled</c> is off.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Admin { get; init; }

    /// <summary>The mesh-wide subset of the problems: conflicts, unreachable members and removals.</summary>
    [JsonIgnore]
    public ImmutableArray<string> MeshProblems { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>How packets of a network go to another host.</summary>
/// <param name="Path">"direct" or "vxlan".</param>
/// <param name="Reason">Why the direct path to the host is not used; empty if it is.</param>
public sealed record WayRow(string Network, string Host, [property: JsonPropertyName("Way")] string Path, string Reason);

/// <summary>A host port that is forwarded to a container.</summary>
/// <param name="Host">Address and port.</param>
public sealed record PublishedRow(string Container, int Port, string Protocol, string Host);

/// <summary>Something that is wrong in the mesh.</summary>
/// <param name="Text">The problem and its remedy.</param>
/// <param name="Hosts">The hosts that report it.</param>
public sealed record ProblemRow(string Text, ImmutableArray<string> Hosts);
