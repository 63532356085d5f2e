using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>A port that every host forwards to a service.</summary>
/// <param name="Port">"80/tcp".</param>
/// <param name="Containers">The backends with their hosts, and the reason for any that gets no new connections.</param>
/// <param name="Error">Why the port does not work on this host, as the end of a sentence about it; empty if it works.</param>
public sealed record IngressRow(string Port, string Service, ImmutableArray<string> Containers, [property: JsonPropertyName("Trouble")] string Error);
