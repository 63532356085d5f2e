using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>One line of <c>meshnet bridge ls</c>.</summary>
/// <param name="Error">Why this host cannot reach the bridge's containers; empty if it can.</param>
public sealed record BridgeRow(string Name, string Host, string Subnet, [property: JsonPropertyName("Trouble")] string Error);

/// <summary>Which bridge of this host to export.</summary>
/// <param name="Name">An interface of this host, such as <c>docker0</c>.</param>
public sealed record BridgeRequest(string Name);
