namespace MeshNet.Protocol.Dns;

/// <summary>What the engine knows about a container that affects its DNS.</summary>
public sealed record ContainerDns
{
    public static readonly ContainerDns Default = new();

    /// <summary>A starting container: the engine reports on it just after its first instruction.</summary>
    public static readonly ContainerDns Pending = new() { IsPending = true };

    /// <summary>The servers given with <c>--dns</c>.</summary>
    public ImmutableArray<IPAddress> Servers { get; init; } = [];

    /// <summary>Its networks whose names only Docker's resolver knows, such as a Compose project's bridge.</summary>
    public ImmutableArray<NetworkRank> LocalNetworks { get; init; } = [];

    /// <summary>Its <c>--link</c> aliases on those networks, in lower case.</summary>
    public ImmutableArray<string> LocalLinks { get; init; } = [];

    /// <summary>The subnets of its networks outside the mesh; null while one of them is not known.</summary>
    public ImmutableArray<IPNetwork>? Subnets { get; init; }

    /// <summary><c>gw-priority</c> by network name.</summary>
    public ImmutableSortedDictionary<string, long> Priorities { get; init; } = ImmutableSortedDictionary<string, long>.Empty;

    /// <summary>The host path of its /etc/resolv.conf; empty if it has none.</summary>
    public string ResolverFile { get; init; } = "";

    /// <summary>The engine created that file for this container, so it may be written.</summary>
    public bool IsResolverFileOwn { get; init; }

    /// <summary>The engine's report is still to come, so queries that depend on it wait.</summary>
    public bool IsPending { get; init; }

    /// <summary>The daemon has restarted and does not know the names on the container's local networks yet.</summary>
    public bool AreLocalNamesPending { get; init; }
}

/// <summary>A network's position in the order in which Docker's resolver searches a container's networks (libnetwork's <c>Endpoint.Less</c>).</summary>
public readonly record struct NetworkRank(string Name, bool Internal, bool IsDualStack, long Priority)
{
    public static readonly IComparer<NetworkRank> Order = Comparer<NetworkRank>.Create((left, right) =>
        left.Priority != right.Priority ? right.Priority.CompareTo(left.Priority)
        : left.Internal != right.Internal ? left.Internal.CompareTo(right.Internal)
        : left.IsDualStack != right.IsDualStack ? right.IsDualStack.CompareTo(left.IsDualStack)
        : string.CompareOrdinal(left.Name, right.Name));
}
