namespace MeshNet.Actors.Docker.Labels;

/// <summary>What the labels' actor knows of one container. Its own errand, at most one at a time, does the work.</summary>
internal sealed class LabelledContainer(LabelTarget target)
{
    /// <summary>Replaced when it is renamed.</summary>
    public LabelTarget Target { get; set; } = target;

    public string Id => Target.Id;

    public string Name => Target.Name;

    public LabelRequest Request => Target.Request;

    public LabelState State { get; set; }

    /// <summary>The kernel's monotonic clock when it came into <see cref="State"/>.</summary>
    public TimeSpan Since { get; set; }

    public IActorRef RequestActor { get; set; } = ActorRefs.Nobody;

    /// <summary>While releasing: it was started again meanwhile.</summary>
    public bool Again { get; set; }

    public int Failures { get; set; }

    /// <summary>When a failed one is tried again; null when nothing can come of it.</summary>
    public TimeSpan? NotBefore { get; set; }

    /// <summary>How many of its networks were there when it failed: the appearance of another is a reason to try at once.</summary>
    public int NetworksKnown { get; set; }

    public string Address { get; set; } = "";

    public string Error { get; set; } = "";

    public bool IsBusy => State is LabelState.Attaching or LabelState.Releasing;

    public LabelStatus Status => new(Name, Request.NetworkName, Address, Word, Error);

    private string Word => State switch
    {
        LabelState.Queued or LabelState.Attaching => "attaching",
        LabelState.Attached => "attached",
        LabelState.Failed => "failed",
        _ => "releasing",
    };
}

/// <summary>Where a labelled container stands.</summary>
internal enum LabelState
{
    /// <summary>It will be attached when others are done.</summary>
    Queued,
    Attaching,
    Attached,

    /// <summary>It could not be attached, or not completely; it is tried again.</summary>
    Failed,
    Releasing,
}

/// <summary>The state of a container that asks by label to be attached.</summary>
/// <param name="Address">Empty while it has none.</param>
/// <param name="State"><c>attaching</c>, <c>attached</c>, <c>failed</c> or <c>releasing</c>.</param>
/// <param name="Error">What is wrong, as a sentence; empty when nothing is.</param>
public sealed record LabelStatus(string Container, string Network, string Address, string State, string Error);
