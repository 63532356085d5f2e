using System.Text.Json.Serialization;

namespace MeshNet.Node.Doctor;

/// <summary>One subject that the doctor checked.</summary>
/// <param name="Matter">Such as "kernel".</param>
/// <param name="Seen">The summary printed for a subject without findings.</param>
public sealed record Diagnosis(string Matter, string Seen, ImmutableArray<Finding> Findings)
{
    [JsonPropertyName("IsWell")]
    public bool IsHealthy => Findings.All(finding => finding.IsHarmless);
}

/// <summary>Something that <c>meshnet doctor</c> saw.</summary>
/// <param name="What">What is wrong, and the consequence.</param>
/// <param name="Repair">The command that fixes it, or what to do where no command can.</param>
/// <param name="IsHarmless">It breaks nothing and does not change the exit code.</param>
public sealed record Finding(string What, [property: JsonPropertyName("Mend")] string Repair, bool IsHarmless = false)
{
    /// <summary>A shell command with its values escaped, fit to be copied and run; empty if the repair is prose.</summary>
    public string Command { get; init => field = value ?? ""; } = "";

    /// <summary>The code of the problem that the daemon reports for the same cause; empty if there is none.</summary>
    public string Code { get; init => field = value ?? ""; } = "";

    /// <summary>A finding whose repair is one command and nothing else.</summary>
    public static Finding Fix(string what, string command) => new(what, command) { Command = command };
}
