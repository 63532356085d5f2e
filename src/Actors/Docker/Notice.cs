namespace MeshNet.Actors.Docker;

/// <summary>Something that happened once, for the log and the status. Sent by a child actor or published on the event stream.</summary>
public sealed record Notice(Problem Problem)
{
    public Notice(string text)
        : this(Uncoded.Raise("", text))
    {
    }

    /// <summary>For a message that has no declaration.</summary>
    public static readonly ProblemType Uncoded = new("other-problem", Severity.Warning, "{message}", "meshnet doctor")
    {
        MessageHasAdvice = true,
        Help = "The message says what is wrong.",
    };

    public string Text => Problem.ToString();
}
