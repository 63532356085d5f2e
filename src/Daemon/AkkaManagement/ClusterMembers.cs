using System.Text.Json.Serialization;
using MeshNet.Contracts;

namespace MeshNet.Daemon.AkkaManagement;

/// <summary>Akka Management's response to <c>GET /cluster/members</c>.</summary>
/// <param name="Leader">The first reachable member by address; nothing in MeshNet depends on it. Absent when there is none.</param>
/// <param name="OldestPerRole">Empty, as there are no roles. Akka's "oldest" is absent, as MeshNet does not track join order.</param>
public sealed record ClusterMembers(
    string SelfNode,
    ImmutableArray<ClusterMember> Members,
    ImmutableArray<UnreachableMember> Unreachable,
    string? Leader,
    ImmutableSortedDictionary<string, string> OldestPerRole);

/// <summary>A member as Akka Management shows one.</summary>
/// <param name="Node">Its address: <c>akka://meshnet@HOST:PORT</c>.</param>
/// <param name="NodeUid">A signed 64-bit number as text; changes on every start.</param>
/// <param name="Status">One of Akka's: Joining, WeaklyUp, Up, Leaving, Exiting, Down, Removed.</param>
/// <param name="Roles">Empty: hosts have no roles.</param>
public sealed record ClusterMember(string Node, string NodeUid, string Status, ImmutableArray<string> Roles);

/// <summary>An unreachable member and its observers.</summary>
public sealed record UnreachableMember(string Node, ImmutableArray<string> ObservedBy);

/// <summary>Akka Management's message response, usually an error.</summary>
public sealed record ClusterMessage(string Message);

/// <summary>Akka Management's JSON conventions: camelCase names, nulls omitted.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ClusterMembers))]
[JsonSerializable(typeof(ClusterMember))]
[JsonSerializable(typeof(ClusterMessage))]
[JsonSerializable(typeof(DomainEvent))]
[JsonSerializable(typeof(SeedNodes))]
internal sealed partial class ClusterJson : JsonSerializerContext
{
    private static ClusterJson? s_sentences;

    public static ClusterJson Sentences => s_sentences ??= new(ModelJson.Plain(Default.Options));
}
