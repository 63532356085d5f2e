namespace MeshNet.Linux.Dns;

/// <summary>What a heartbeat found in the sandbox.</summary>
public enum BeatOutcome
{
    InPlace,

    /// <summary>Our rules have been removed.</summary>
    Missing,

    /// <summary>The heartbeat could not be sent.</summary>
    Unsent,
}
