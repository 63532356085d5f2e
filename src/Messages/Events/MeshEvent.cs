namespace MeshNet.Messages;

/// <summary>
/// An event of interest to operators. Published on the event stream and recorded in this host's journal; most are derived by comparing the host's current state with
/// its previous state.
/// </summary>
/// <param name="Subject">The name of the container, network or host concerned.</param>
/// <param name="Text">The event as a sentence.</param>
public sealed record MeshEvent(EventKind Kind, string Subject, string Text)
{
    /// <summary>The short id that prefixes related log lines on all hosts; empty if there is none.</summary>
    public string Correlation { get; init; } = "";

    /// <summary>The code of the problem or conflict; null for other events.</summary>
    public string? Code { get; init; }
}

/// <summary>The kind of an event; <c>meshnet events</c> prints it in kebab-case.</summary>
public enum EventKind
{
    DaemonStarted,

    /// <summary>A container of this host got an address in a network.</summary>
    EndpointStarted,

    /// <summary>The endpoint's name, MAC or health changed.</summary>
    EndpointChanged,
    EndpointEnded,

    NetworkCreated,
    NetworkRemoved,

    MemberJoined,

    /// <summary>The host is unreachable. Its containers stay connected (I2).</summary>
    MemberLost,
    MemberReturned,
    MemberMoved,
    MemberLeft,

    RemovalBegan,

    /// <summary>A removal is now waiting for something else.</summary>
    RemovalContinued,
    RemovalEnded,

    /// <summary>Two hosts took one name or subnet (R16).</summary>
    ConflictBegan,
    ConflictEnded,

    /// <summary>What <c>meshnet status</c> lists as a problem of this host.</summary>
    ProblemBegan,
    ProblemEnded,

    /// <summary>Kernel state was changed externally and has been repaired.</summary>
    Repaired,

    /// <summary>A request from Docker was rejected.</summary>
    Refused,

    /// <summary>Not journaled: marks a gap, because the journal no longer has the events or their host is unreachable.</summary>
    EventsMissing,

    /// <summary>Not journaled: the host is reachable again and the gap has been filled.</summary>
    EventsComplete,
}
