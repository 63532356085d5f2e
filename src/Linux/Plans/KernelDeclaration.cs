using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Plans;

public enum KernelPlace
{
    Host,
    Network,
    Tunnel,
    Clients,
    Edge,
    EdgeServer,
    Container,
}

public enum DeclaredKind
{
    Link,
    NftablesTable,
    IptablesChain,
    Ip6tablesChain,
    IptablesRule,
    Routing,
    Sysctl,
    Ebpf,
}

/// <summary>
/// A kind of kernel object that a feature makes. <c>meshnet doctor</c> tries the samples, <c>meshnet reset</c> removes
/// what matches, and the manual lists all.
/// </summary>
/// <param name="Name">
/// A * stands for the part that varies. An iptables rule is named by its table, its chain and its text.
/// </param>
/// <param name="Purpose">What needs the object, as users call it.</param>
public sealed record KernelDeclaration(KernelPlace Place, DeclaredKind Kind, string Name, string Purpose)
{
    /// <summary>An address and a port for the samples.</summary>
    public static readonly IPEndPoint Example = new(IPAddress.Parse("192.0.2.1"), 7948);

    public TableSample? Sample { get; init; }

    /// <summary>
    /// An nftables table without which reset does not look for the object: a host may lack ip6tables, and the operator
    /// may have a rule with the same text.
    /// </summary>
    public string? OnlyWithTable { get; init; }

    /// <summary>Removes routes and routing rules, which have no names. Null if they go with their link.</summary>
    public Action<RoutingNetlink, KernelResult>? RemoveRouting { get; init; }

    /// <summary>Declares a chain on the host in both families.</summary>
    /// <param name="ipv6Table">The nftables table that exists whenever ip6tables has the chain.</param>
    public static ImmutableArray<KernelDeclaration> Chains(string name, string purpose, string ipv6Table) =>
    [
        new(KernelPlace.Host, DeclaredKind.IptablesChain, name, purpose),
        new(KernelPlace.Host, DeclaredKind.Ip6tablesChain, name, purpose) { OnlyWithTable = ipv6Table },
    ];

    /// <summary>Declares a table that plain overlay networks work without.</summary>
    /// <param name="body">The table's rules with example values, from the code that the daemon uses.</param>
    public static KernelDeclaration Table(
        KernelPlace place, string name, string purpose, string body, params ImmutableArray<string> counters) =>
        Table(place, TableSample.Of(purpose, name, body, counters) with { IsOptional = true });

    public static KernelDeclaration Table(KernelPlace place, TableSample sample) =>
        new(place, DeclaredKind.NftablesTable, sample.Name, sample.Purpose) { Sample = sample };

    /// <summary>Marks a table without which no overlay network works.</summary>
    public KernelDeclaration Required() => this with { Sample = Sample! with { IsOptional = false } };
}
