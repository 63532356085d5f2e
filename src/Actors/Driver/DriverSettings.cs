namespace MeshNet.Actors.Driver;

/// <summary>The driver's timeouts and data path options.</summary>
public sealed record DriverSettings
{
    /// <summary>The interval between full resyncs, which bounds how long drift lasts. One takes 10 ms for 10,000 endpoints.</summary>
    public TimeSpan ReconcileInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The debounce delay from a link deletion to a resync: deletions come in bursts, and include the driver's own.</summary>
    public TimeSpan LinkEventDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a veth may be missing before its container is looked up: an exiting container loses its veth first.</summary>
    public TimeSpan MissingLinkDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The first retry delay after a kernel error. It doubles up to <see cref="RetryDelayMax"/>.</summary>
    public TimeSpan RetryDelayMin { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a request waits for a network that the replica does not show yet.</summary>
    public TimeSpan NetworkTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a container that attaches by label is held at its start for interfaces and DNS; zero disables the hold.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Packets that a network policy denies on this host are counted but not dropped.</summary>
    public bool IsPolicyDryRun { get; init; }

    /// <summary>Use the eBPF fast path, which bypasses the overlay's bridge, if the kernel supports it.</summary>
    public bool HasFastPath { get; init; } = true;

    internal ReconcilerOptions Reconciler(string part) => new(part, ReconcileInterval) { Retry = new(RetryDelayMin, RetryDelayMax), Debounce = LinkEventDelay };
}
