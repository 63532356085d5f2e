namespace MeshNet.Contracts;

/// <summary>How a client asks for events.</summary>
public static class EventRequests
{
    public const string StreamType = "text/event-stream";
    public const string LastEventId = "Last-Event-ID";
    public const string PathOfHost = "/meshnet/events";
    public const string PathOfAll = PathOfHost + "/all";
    public const string SinceKey = "since";

    /// <param name="all">Asks for the events of all hosts, not only this one.</param>
    /// <param name="since">A time, or how long ago; null for now.</param>
    public static string PathSince(bool all, string? since)
    {
        string path = all ? PathOfAll : PathOfHost;
        return since is null ? path : $"{path}?{SinceKey}={Uri.EscapeDataString(since)}";
    }
}
