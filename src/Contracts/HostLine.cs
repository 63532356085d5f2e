using System.Text.Json;

namespace MeshNet.Contracts;

/// <summary>One line of <c>/meshnet/all/…</c>: one host's response or error.</summary>
/// <param name="Host">The host's name.</param>
/// <param name="Node">The host's id.</param>
/// <param name="Status">HTTP status; absent without a response.</param>
/// <param name="Answer">The response body.</param>
/// <param name="Error">Why there is no response.</param>
public sealed record HostLine(string Host, string Node, int? Status, JsonElement? Answer, string? Error);
