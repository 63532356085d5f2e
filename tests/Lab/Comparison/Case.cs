namespace MeshNet.Lab.Tests.Comparison;

/// <summary>One row of the comparison with Docker's bridge.</summary>
/// <param name="OnBridge">The outcome on the bridge, stated so that a case cannot pass by failing everywhere in the same way.</param>
/// <param name="Run">Returns the outcome, which must not contain addresses or names that differ between sites.</param>
internal sealed record Case(string Name, string OnBridge, Func<Site, Task<string>> Run)
{
    /// <summary>A known difference: the outcome where a container has eth0 and eth1. Null if it is the bridge's.</summary>
    public string? OnTwoInterfaces { get; init; }

    /// <summary>What the bridge of some engines gives instead. It is never accepted from a mesh network.</summary>
    public string? OnSomeBridges { get; init; }

    public bool Accepts(Site site, string outcome) =>
        outcome == ExpectedAt(site) || (!site.Network.IsMesh && outcome == OnSomeBridges);

    public string ExpectedAt(Site site) => site.Network.HasTwoInterfaces ? OnTwoInterfaces ?? OnBridge : OnBridge;
}
