namespace MeshNet.Protocol.Dns;

/// <summary>The mesh's answer to one question.</summary>
/// <param name="Addresses">IPv4 addresses, for <see cref="NameAnswerKind.Addresses"/> and <see cref="NameAnswerKind.OneAddress"/>.</param>
/// <param name="Pointer">The name of an address's holder, for <see cref="NameAnswerKind.Pointer"/>.</param>
public readonly record struct NameAnswer(NameAnswerKind Kind, ImmutableArray<uint> Addresses, string? Pointer)
{
    /// <summary>The network whose IPv6 addresses go with <see cref="Addresses"/> and are the answer; null where the IPv4 addresses are.</summary>
    public NetworkRecord? Ipv6Network { get; init; }

    /// <summary>The names of those that serve <see cref="Port"/>, for <see cref="NameAnswerKind.Service"/>.</summary>
    public ImmutableArray<string> Hosts { get; init; } = [];

    public ushort Port { get; private init; }

    /// <summary>The addresses are those of containers that do not run yet.</summary>
    public bool IsEarly { get; init; }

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
    /// <summary>Not ours: somebody else may know.</summary>
    Unknown,

    Addresses,

    /// <summary>The first of the addresses alone: whoever replies draws their order anew for each question.</summary>
    OneAddress,

    /// <summary>
    /// A container's name, but nothing of the type that was asked (AAAA of an IPv4 network): NOERROR without records. Without an SOA too:
    /// that would allow askers to remember the absence (RFC 2308), and the next container may bring the name in a moment.
    /// </summary>
    NoData,

    /// <summary>An address of ours that nobody holds: NXDOMAIN.</summary>
    NoSuchName,

    Pointer,

    /// <summary>Who serves a port: SRV records.</summary>
    Service,
}
