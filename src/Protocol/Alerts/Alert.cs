namespace MeshNet.Protocol.Alerts;

/// <summary>Something that is wrong, as one host sees it.</summary>
/// <param name="Title">A problem's code and subject. The same on all hosts that see it.</param>
/// <param name="Host">The name of the host that reports it; empty if it follows from the replica.</param>
public sealed record Alert(string Title, string Host, string Text)
{
    /// <summary>Another alert tells of its cause. It is not posted, but stays open if it was before.</summary>
    public bool IsExplained { get; init; }
}

/// <summary>What a webhook has been told. It is replicated, so that another host can take over.</summary>
/// <param name="Version">Of two lists, the one with the higher counts.</param>
/// <param name="Open">The titles of the alerts that have begun and not ended.</param>
public sealed record PostedAlerts(ulong Version, ValueArray<string> Open)
{
    public static readonly PostedAlerts None = new(0, []);

    /// <summary>A text that is not a list reads as <see cref="None"/>.</summary>
    public static PostedAlerts Parse(string text) =>
        text.Split('\n') is [var first, .. var open]
        && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong version)
            ? new(version, [.. open.Distinct()])
            : None;

    public override string ToString() => string.Join('\n', Open.Prepend($"{Version}"));
}
