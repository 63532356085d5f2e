using System.Text.Json.Serialization;

namespace MeshNet.Daemon.AkkaManagement;

/// <summary>Akka Management's response to <c>GET /bootstrap/seed-nodes</c>: members that a new host can join.</summary>
/// <param name="SelfNode">The responding host.</param>
/// <param name="Members">Up to five reachable members.</param>
public sealed record SeedNodes(string SelfNode, [property: JsonPropertyName("seedNodes")] ImmutableArray<SeedNode> Members);

/// <param name="NodeUid">A number here, but a string in the member list.</param>
public sealed record SeedNode(string Node, long NodeUid, string Status, ImmutableArray<string> Roles);
