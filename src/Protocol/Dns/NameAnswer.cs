namespace MeshNet.Protocol.Dns;

/// <summary>The mesh's answer to one question.</summary>
/// <param name="Addresses">IPv4 addresses, for <see cref="NameAnswerKind.Addresses"/> and <see cref="NameAnswerKind.OneAddress"/>.</param>
/// <param name="Pointer">The PTR target, for <see cref="NameAnswerKind.Pointer"/>.</param>
public readonly record struct NameAnswer(NameAnswerKind Kind, ImmutableArray<uint> Addresses, string? Pointer)
{
    /// <summary>For AAAA answers, the network that maps <see cref="Addresses"/> to IPv6; null for A answers.</summary>
    public NetworkRecord? Ipv6Network { get; init; }

    /// <summary>The SRV targets that serve <see cref="Port"/>, for <see cref="NameAnswerKind.Service"/>.</summary>
    public ImmutableArray<string> Hosts { get; init; } = [];

    public ushort Port { get; private init; }

    /// <summary>The addresses belong to containers that are not running yet.</summary>
    public bool IsEarly { get; init; }

    /// <summary>The name may be a public one, so this empty answer is given only if no other server knows it.</summary>
    public bool MayBePublic { get; init; }

    public static readonly NameAnswer Unknown = new(NameAnswerKind.Unknown, [], null);

    public static readonly NameAnswer NoData = new(NameAnswerKind.NoData, [], null);

    public static readonly NameAnswer NoSuchName = new(NameAnswerKind.NoSuchName, [], null);

    public static NameAnswer Of(ImmutableArray<uint> addresses) => new(NameAnswerKind.Addresses, addresses, null);

    public static NameAnswer OneOf(ImmutableArray<uint> addresses) => new(NameAnswerKind.OneAddress, addresses, null);

    public static NameAnswer PointingTo(string name) => new(NameAnswerKind.Pointer, [], name);

    public static NameAnswer ServedBy(ImmutableArray<string> hosts, ushort port) => new(NameAnswerKind.Service, [], null) { Hosts = hosts, Port = port };
}

/// <summary>What the mesh knows of a question.</summary>
public enum NameAnswerKind
{
    /// <summary>Not a mesh name: an upstream server may know it.</summary>
    Unknown,

    Addresses,

    /// <summary>Only the first address is returned, after a shuffle for each query.</summary>
    OneAddress,

    /// <summary>
    /// NODATA: the name exists but has no record of this type (AAAA on an IPv4 network). The reply has no SOA, to prevent negative caching (RFC 2308): the next
    /// container may add the record at any moment.
    /// </summary>
    NoData,

    /// <summary>An unassigned address in one of our subnets: NXDOMAIN.</summary>
    NoSuchName,

    Pointer,

    /// <summary>SRV records.</summary>
    Service,
}
