namespace MeshNet.Contracts;

/// <summary>A command failed; the message is what its user reads.</summary>
public sealed class CliException(string message) : Exception(message)
{
    /// <summary>The same command may succeed later, when the daemon or another host is up.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The code of the daemon's refusal, such as "in-use"; empty for any other error.</summary>
    public string Reason { get; init; } = "";
}
