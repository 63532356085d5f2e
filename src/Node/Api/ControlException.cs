namespace MeshNet.Node.Api;

/// <summary>A failed management call, with the HTTP status that classifies the error.</summary>
public sealed class ControlException(int status, string message, Exception? cause = null) : Exception(message, cause)
{
    public int Status { get; } = status;

    public static ControlException NotInMesh() => new(409, "this host is not in a mesh: run 'meshnet init' or 'meshnet join'");

    public static ControlException Forbidden(string message) => new(403, message);

    public static ControlException NotFound(string message) => new(404, message);

    public static ControlException Conflict(string message) => new(409, message);

    public static ControlException BadRequest(string message) => new(400, message);

    /// <summary>A dependency on this host is unavailable; a retry may succeed.</summary>
    public static ControlException Unavailable(string message, Exception cause) => new(503, message, cause);

    /// <summary>An actor or another host timed out.</summary>
    public static ControlException Late(string message, Exception? cause = null) => new(504, message, cause);
}
