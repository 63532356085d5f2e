using System.Text.Json.Serialization;

namespace MeshNet.Node.Api.AkkaManagement;

/// <summary>What Akka Management answers to <c>GET /bootstrap/seed-nodes</c>: whom a new node could join.</summary>
/// <param name="SelfNode">The node that is asked.</param>
/// <param name="Members">Up to five members that answer.</param>
public sealed record SeedNodes(string SelfNode, [property: JsonPropertyName("seedNodes")] ImmutableArray<SeedNode> Members);

/// <param name="NodeUid">A number here, although it is text among the members.</param>
public sealed record SeedNode(string Node, long NodeUid, string Status, ImmutableArray<string> Roles);
