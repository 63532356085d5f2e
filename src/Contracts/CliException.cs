namespace MeshNet.Contracts;

/// <summary>A command failed; the message is what its user reads.</summary>
public sealed class CliException(string message) : Exception(message)
{
    /// <summary>A shell command in the message, which a terminal must show on one line; empty for none.</summary>
    public string Command { get; init; } = "";

    /// <summary>The same command may succeed later, when the daemon or another host is up.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The code of the daemon's refusal, such as "in-use"; empty for any other error.</summary>
    public string Reason { get; init; } = "";
}
