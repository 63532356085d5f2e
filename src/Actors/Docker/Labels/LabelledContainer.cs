using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>The labels actor's state for one container. At most one request actor works on it at a time.</summary>
internal sealed class LabelledContainer(LabelTarget target)
{
    /// <summary>Replaced when it is renamed.</summary>
    public LabelTarget Target { get; set; } = target;

    public string Id => Target.Id;

    public string Name => Target.Name;

    public LabelRequest Request => Target.Request;

    public LabelState State { get; set; }

    /// <summary>When it entered <see cref="State"/>, on the monotonic clock.</summary>
    public TimeSpan Since { get; set; }

    public IActorRef RequestActor { get; set; } = ActorRefs.Nobody;

    /// <summary>While attaching a container that starts: the search for its process.</summary>
    public ProcessSearch? Search { get; set; }

    /// <summary>The process that was attached last; 0 if none is known.</summary>
    public int ProcessId { get; set; }

    /// <summary>While releasing: it was started again meanwhile.</summary>
    public bool Again { get; set; }

    /// <summary>Its last attach failed, and is retried.</summary>
    public bool HasFailed { get; set; }

    /// <summary>How many of its networks existed when it failed. A new one triggers an immediate retry.</summary>
    public int NetworksKnown { get; set; }

    public string Address { get; set; } = "";

    public string Error { get; set; } = "";

    /// <summary>Null while it has none.</summary>
    public Problem? Problem => Error.Length == 0 ? null : ErrorType.Raise(Name, (container: Name, reason: Error));

    public bool IsBusy => State is LabelState.Attaching or LabelState.Releasing;

    public LabelStatus Status => new(Name, Request.NetworkName, Address, StateName, Error);

    private ProblemType<(string container, string reason)> ErrorType => this switch
    {
        { Request.Error.Length: > 0 } when Target.IsBare || NamesNetwork => LabelProblems.Invalid,
        { HasFailed: true } => LabelProblems.AttachFailed,
        _ => LabelProblems.Ignored,
    };

    /// <summary>Without such a label, misspelt or not, the container has all the networks that it asked for.</summary>
    private bool NamesNetwork =>
        Request.Labels.Keys.Any(key => LabelNames.IsOurs(key) && LabelNames.Nearest(key) == EngineNames.NetworkLabel);

    private string StateName => State switch
    {
        LabelState.Queued or LabelState.Attaching => "attaching",
        LabelState.Attached => "attached",
        LabelState.Failed => "failed",
        _ => "releasing",
    };
}

/// <summary>The attach state of a labelled container.</summary>
internal enum LabelState
{
    /// <summary>Waiting for other containers to finish attaching.</summary>
    Queued,
    Attaching,
    Attached,

    /// <summary>The attach failed or is incomplete, and will be retried.</summary>
    Failed,
    Releasing,
}

/// <summary>The state of a container that asks by label to be attached.</summary>
/// <param name="Address">Empty while it has none.</param>
/// <param name="State"><c>attaching</c>, <c>attached</c>, <c>failed</c> or <c>releasing</c>.</param>
/// <param name="Error">Empty if there is none.</param>
public sealed record LabelStatus(string Container, string Network, string Address, string State, string Error);
