namespace MeshNet.Messages;

/// <summary>
/// A request from this host's adapters (plugin, Docker events, CLI) to the replicated state. Every request is answered once: with the answer its documentation
/// names, or with <see cref="Refused"/>. All are idempotent, since dockerd retries calls whose reply it lost.
/// </summary>
public interface IMeshRequest;

/// <summary>The request succeeded and is persisted.</summary>
public sealed record Acknowledged
{
    public static readonly Acknowledged Instance = new();
}

/// <summary>The request was rejected and nothing changed. The reason is a message for the user.</summary>
public sealed record Refused(string Reason, RefusalCode Code);
