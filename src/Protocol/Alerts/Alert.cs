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

    /// <summary>Keeps the attribute short. With more, all hosts must answer for the alert to end.</summary>
    private const int ReportersMax = 3;

    /// <summary>For each open alert, the names of the hosts that have reported it; none if that is unknown.</summary>
    public ValueArray<ValueArray<string>> Reporters { get; init; }

    /// <summary>They have an attribute of their own, because 0.7.0 reads every line of the list as a title.</summary>
    public string DescribeReporters() => string.Join(
        '\n',
        Reporters.Select(hosts => hosts.Length > ReportersMax ? "" : string.Join('\t', hosts)).Prepend($"{Version}"));

    /// <summary>A text that belongs to another list is ignored.</summary>
    public PostedAlerts WithReporters(string text) =>
        text.Split('\n') is [var version, .. var lines] && version == $"{Version}" && lines.Length == Open.Length
            ? this with { Reporters = [.. lines.Select(ParseHosts)] }
            : this;

    /// <summary>A text that is not a list reads as <see cref="None"/>.</summary>
    public static PostedAlerts Parse(string text) =>
        text.Split('\n') is [var first, .. var open]
        && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong version)
            ? new(version, [.. open.Distinct()])
            : None;

    public override string ToString() => string.Join('\n', Open.Prepend($"{Version}"));

    private static ValueArray<string> ParseHosts(string line) =>
        [.. line.Split('\t', StringSplitOptions.RemoveEmptyEntries)];
}
