namespace MeshNet.Contracts;

/// <summary>
/// A network in the file of <c>meshnet network apply</c>, with the fields of <see cref="NetworkRow"/>. A null field gets its default in a new network, and is not
/// compared with an existing one.
/// </summary>
public sealed record NetworkSpec(string Name)
{
    /// <summary>Empty with an <see cref="IPv6Subnet"/>: IPv6 only, as <c>network ls</c> prints it.</summary>
    public string? Subnet { get; init; }

    public ImmutableArray<string>? FurtherSubnets { get; init; }

    public string? IPv6Subnet { get; init; }

    public bool? EnableIPv6 { get; init; }

    public string? IPRange { get; init; }

    /// <summary>Compared only: this command line cannot choose a gateway.</summary>
    public string? Gateway { get; init; }

    public bool? Internal { get; init; }

    public ImmutableSortedDictionary<string, string>? Labels { get; init; }

    public ImmutableSortedDictionary<string, string>? Options { get; init; }

    public ImmutableSortedDictionary<string, string>? AuxiliaryAddresses { get; init; }

    /// <summary>A saved network that was not open is skipped.</summary>
    public string? State { get; init; }
}
