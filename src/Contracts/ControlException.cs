using MeshNet.Protocol.Mesh;

namespace MeshNet.Contracts;

/// <summary>A failed management call, with the HTTP status that classifies the error.</summary>
public sealed class ControlException(int status, string message, Exception? cause = null) : Exception(message, cause)
{
    public int Status { get; } = status;

    /// <summary>More specific than the status where several causes share one.</summary>
    public RefusalCode Code { get; private init; } = CodeOf(status);

    public static RefusalCode CodeOf(int status) => status switch
    {
        401 or 403 or 421 => RefusalCode.Forbidden,
        404 => RefusalCode.NotFound,
        409 => RefusalCode.Conflict,
        408 or 504 => RefusalCode.Timeout,
        429 or 502 or 503 => RefusalCode.Unavailable,
        < 500 => RefusalCode.Invalid,
        _ => RefusalCode.Internal,
    };

    /// <summary>Scripts rely on status 409 for every refusal but "not found", so only the code tells them apart.</summary>
    public static ControlException Of(Refused refused) => new(refused.Code == RefusalCode.NotFound ? 404 : 409, refused.Reason) { Code = refused.Code };

    public static ControlException NotInMesh() => Of(new(MeshProblems.NotInMesh.Message, RefusalCode.NotInMesh));

    public static ControlException Forbidden(string message) => new(403, message);

    public static ControlException NotFound(string message) => new(404, message);

    public static ControlException Conflict(string message, RefusalCode code) => Of(new(message, code));

    public static ControlException BadRequest(string message) => new(400, message);

    /// <summary>A dependency on this host is unavailable; a retry may succeed.</summary>
    public static ControlException Unavailable(string message, Exception cause) => new(503, message, cause);

    /// <summary>An actor or another host timed out.</summary>
    public static ControlException Late(string message, Exception? cause = null) => new(504, message, cause);

    /// <summary>The same kind of failure with another message.</summary>
    public ControlException With(string text) => new(Status, text, this) { Code = Code };
}
