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
public sealed record Refused(string Reason, RefusalCode Code = RefusalCode.Conflict);

/// <summary>Why a request was refused, for programs. The HTTP API sends it in kebab-case, so the names are stable.</summary>
public enum RefusalCode
{
    /// <summary>The current state does not allow it, such as a name that is taken or a network in use.</summary>
    Conflict,

    /// <summary>The request is wrong in itself.</summary>
    Invalid,

    /// <summary>The route, or something that the request names, does not exist.</summary>
    NotFound,

    /// <summary>The client may not do this.</summary>
    Forbidden,

    /// <summary>This host has not joined a mesh, or is leaving it.</summary>
    NotInMesh,

    /// <summary>This host is in quarantine or was removed, and must rejoin.</summary>
    Quarantined,

    /// <summary>Something that it needs is down, busy or not ready. A retry may succeed.</summary>
    Unavailable,

    /// <summary>No answer came in time. The request may have taken effect.</summary>
    Timeout,

    /// <summary>A bug.</summary>
    Internal,
}
