using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Http;

/// <summary>The correlation id of a request: it is in the response and in the log lines about the request, also on the hosts that the request is passed on to.</summary>
internal static class RequestId
{
    public const string Header = "X-Request-Id";

    /// <limit of="Management" beyond="the daemon chooses another id">Characters in a client's <c>X-Request-Id</c>: letters, digits, <c>-</c>, <c>_</c> and <c>.</c></limit>
    private const int LengthMax = 64;

    /// <summary>Takes the client's id if it is safe to log, else makes one.</summary>
    public static void Assign(HttpContext context)
    {
        string given = context.Request.Headers[Header].ToString();
        context.TraceIdentifier = IsValid(given) ? given : Random.Shared.GetHexString(12, lowercase: true);
        context.Response.Headers[Header] = context.TraceIdentifier;
    }

    public static bool IsValid(string id) => id.Length is > 0 and <= LengthMax && id.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.');
}
