namespace MeshNet.Actors.GatewayBridge;

/// <summary>Candidate subnets for a gateway bridge: the private ranges (RFC 1918) of Docker's default pools.</summary>
internal static class GatewaySubnets
{
    /// <summary>A bridge has at most 1,023 ports, so 4,096 addresses are plenty.</summary>
    private const byte PrefixLength = 20;

    /// <summary>
    /// Compose files and installers fix subnets from 172.16 to 172.30, and LANs have the low ones of 192.168. So
    /// 172.31.128.0/17 and 192.168.224.0/19 come first, then the rest of both ranges.
    /// </summary>
    private static readonly ImmutableArray<Block> s_ranges =
        [new(0xAC1F8000, 17), new(0xC0A8E000, 19), new(0xAC100000, 12), new(0xC0A80000, 16)];

    /// <summary>Leaves the first candidate to MeshNet's bridge, which may be created at the same moment.</summary>
    public static IEnumerable<Block> ForEngine() => ForOurs().Skip(1);

    /// <summary>Each range from its end, which Docker's own networks reach last.</summary>
    public static IEnumerable<Block> ForOurs() =>
        s_ranges.SelectMany(range => new AddressPool(range, PrefixLength).Subnets(fromEnd: true)).Distinct();

    /// <summary>The first candidate that overlaps nothing, or null.</summary>
    public static Block? Choose(IEnumerable<Block> candidates, IReadOnlyCollection<Block> taken)
    {
        foreach (Block candidate in candidates)
        {
            if (!taken.Any(candidate.Overlaps))
            {
                return candidate;
            }
        }

        return null;
    }

    /// <summary>The configured subnet, or the first free candidate; null with a reason if there is none.</summary>
    /// <param name="key">The setting's name, for error messages.</param>
    /// <param name="kind">What the candidates are, for error messages.</param>
    public static Block? Choose(
        Block? configured, string key, IEnumerable<Block> candidates, IReadOnlyCollection<Block> taken, out string refusal, string kind = "private subnet")
    {
        refusal = "";
        if (configured is not { } wanted)
        {
            refusal = $"this host has no free {kind}: set {key} to a subnet that is free";
            return Choose(candidates, taken);
        }

        foreach (Block other in taken.Where(wanted.Overlaps))
        {
            refusal = $"{key} is {wanted}, which overlaps {other} in the mesh or in this host's routes: "
                + "set it to another, or to \"\" to have one chosen";
            return null;
        }

        return wanted;
    }
}
