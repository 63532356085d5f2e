using System.Text.Json;

namespace MeshNet.Node.Contracts;

/// <summary>One line of <c>/meshnet/all/…</c>: what one host answered, or why there is no answer.</summary>
/// <param name="Host">Its name.</param>
/// <param name="Node">Its id.</param>
/// <param name="Status">Of HTTP; absent without an answer.</param>
/// <param name="Answer">What its own route answers.</param>
/// <param name="Error">A sentence, in place of an answer.</param>
public sealed record HostLine(string Host, string Node, int? Status, JsonElement? Answer, string? Error);
