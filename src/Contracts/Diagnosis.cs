using System.Text.Json.Serialization;

namespace MeshNet.Contracts;

/// <summary>One subject that the doctor checked.</summary>
/// <param name="Matter">Such as "kernel".</param>
/// <param name="Seen">The summary printed for a subject without findings.</param>
public sealed record Diagnosis(string Matter, string Seen, ImmutableArray<Finding> Findings)
{
    [JsonPropertyName("IsWell")]
    public bool IsHealthy => Findings.All(finding => finding.IsHarmless);

    /// <summary>A part of the subject could not be tested.</summary>
    public bool IsIncomplete { get; init; }

    public static Diagnosis Of(string matter, string seen, params IEnumerable<Problem> problems) => new(matter, seen, [.. problems.Select(Finding.Of)]);
}

/// <summary>A problem as <c>meshnet doctor</c> and <c>meshnet trace</c> print it.</summary>
/// <param name="What">What is wrong, and the consequence.</param>
/// <param name="Repair">The command that fixes it, or what to do where no command can.</param>
/// <param name="IsHarmless">It breaks nothing and does not change the exit code.</param>
public sealed record Finding(string What, [property: JsonPropertyName("Mend")] string Repair, bool IsHarmless = false)
{
    /// <summary>A shell command with its values escaped, fit to be copied and run; empty if the repair is prose.</summary>
    public string Command { get; init => field = value ?? ""; } = "";

    /// <summary>The problem's code, which the reference explains.</summary>
    public string Code { get; init => field = value ?? ""; } = "";

    /// <summary>The command only shows more, and repairs nothing.</summary>
    public bool Inspects { get; init; }

    public static Finding Of(Problem problem) => new(problem.Message, problem.Advice.Length > 0 ? problem.Advice : problem.Remedy, problem.Type.Severity == Severity.Notice)
    {
        Command = problem.Remedy,
        Code = problem.Type.Code,
        Inspects = problem.Type.Remedy.Inspects,
    };
}
