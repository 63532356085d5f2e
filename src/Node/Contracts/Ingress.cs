using System.Text.Json.Serialization;

namespace MeshNet.Node.Contracts;

/// <summary>A port of every host that leads to a service.</summary>
/// <param name="Port">"80/tcp".</param>
/// <param name="Containers">With their hosts, and why one gets no new connections.</param>
/// <param name="Error">Why the port does not lead there on this host, as the end of a sentence about it; empty where it does.</param>
public sealed record IngressRow(string Port, string Service, ImmutableArray<string> Containers, [property: JsonPropertyName("Trouble")] string Error);
