using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>A port that every host forwards to a service.</summary>
/// <param name="Port">"80/tcp", or a range such as "27000-27019/udp".</param>
/// <param name="Containers">The backends with their hosts, and the reason for any that gets no new connections.</param>
/// <param name="Error">Why the port does not work on this host, as the end of a sentence about it; empty if it works.</param>
public sealed record IngressRow(
    string Port,
    string Service,
    ImmutableArray<string> Containers,
    [property: JsonPropertyName("Trouble")] string Error)
{
    /// <summary>This host has opened the port, whether or not a container serves it.</summary>
    public bool Open { get; init; }

    /// <summary>The edges from which this host takes the port's connections.</summary>
    public ImmutableArray<string> Edges { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Why a port without a known fault could not be verified; null if it was.</summary>
    public string? Unverified { get; init; }

    /// <summary>Why this host's clients get only one host's containers; null if they may get any.</summary>
    public string? Reason { get; init; }
}

/// <summary>The recent TCP connections of an ingress port that this host has led to its own containers.</summary>
/// <param name="Ids">Their ids in conntrack.</param>
/// <param name="IsComplete">False if there are too many to list.</param>
public sealed record IngressConnections(ImmutableArray<long> Ids, bool IsComplete);

/// <summary>An ingress port, and how it does on all hosts.</summary>
/// <param name="Port">"80/tcp", or a range such as "27000-27019/udp".</param>
/// <param name="Containers">The backends with their hosts, and the reason for any that gets no new connections.</param>
/// <param name="Working">On how many hosts it works.</param>
public sealed record MeshIngressRow(
    string Port,
    string Service,
    ImmutableArray<string> Containers,
    int Working,
    ImmutableArray<IngressFailure> Failures)
{
    /// <summary>The edges whose visitors a host without a known fault takes.</summary>
    public ImmutableArray<string> Edges { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>How many of the working hosts have it only for edges, and closed at their own addresses.</summary>
    public int OnlyForEdges { get; init; }

    /// <summary>Why the port could not be verified on some of the hosts where it has no known fault.</summary>
    public string? Unverified { get; init; }
}

/// <summary>Why an ingress port does not work on some hosts.</summary>
/// <param name="Error">The end of a sentence about the port.</param>
public sealed record IngressFailure(string Error, ImmutableArray<string> Hosts);
