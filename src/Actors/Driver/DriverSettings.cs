namespace MeshNet.Actors.Driver;

/// <summary>The driver's timing, and what it lets through.</summary>
public sealed record DriverSettings
{
    /// <summary>Between two full looks at the kernel, which bounds how long drift lasts. A look takes 10 ms for 10,000 endpoints.</summary>
    public TimeSpan ReconcileInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>From a deleted link to a look at what is left: deletions come in bursts, and our own are reported to us too.</summary>
    public TimeSpan LinkEventDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a veth may be missing before its container is looked for: when a container ends, its veth goes first.</summary>
    public TimeSpan MissingLinkDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>After a refusal of the kernel, doubled with each one in a row up to <see cref="RetryDelayMax"/>.</summary>
    public TimeSpan RetryDelayMin { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a request waits for a network that the replica does not show yet.</summary>
    public TimeSpan NetworkTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long the first process of a container that joins by label stands still for its interfaces and names; zero: never.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>What containers of this host do not let in is counted, and let in.</summary>
    public bool IsPolicyDryRun { get; init; }

    /// <summary>Packets that the overlays' bridges need not look at go past them, where the kernel can do that.</summary>
    public bool HasFastPath { get; init; } = true;
}
