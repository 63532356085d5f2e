namespace MeshNet.Linux.Nftables;

/// <summary>One of our tables with dummy parameters, to test whether this host's libnftables and kernel accept it.</summary>
/// <param name="Purpose">The feature that needs it, as users call it.</param>
/// <param name="Name">Family and name.</param>
/// <param name="Commands">The nft commands that load it.</param>
/// <param name="IsOptional">Plain overlay networks work without it.</param>
public sealed record TableSample(string Purpose, string Name, string Commands, bool IsOptional = false)
{
    /// <summary>Links that the samples name: they must exist where these are loaded.</summary>
    public const string InnerLink = "veth", OuterLink = "peer";

    /// <summary>The sample of an <see cref="NftablesTable"/>.</summary>
    public static TableSample Of(string purpose, string name, string body, params ImmutableArray<string> counters) =>
        new(purpose, name, $"table {name} {{\n{string.Concat(counters.Select(counter => $"counter {counter} {{ }}\n"))}{body}}}\n");
}
