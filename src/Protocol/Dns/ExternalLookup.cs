namespace MeshNet.Protocol.Dns;

/// <summary>
/// What is known about a container's query for a name that the mesh does not have, and the choice of who is asked
/// (docs/internals/design/dns.md).
/// </summary>
public sealed record ExternalLookup(string Name, SandboxReach Reach)
{
    /// <summary>Null if the container has no egress list.</summary>
    public LookupRules? Rules { get; init; }

    /// <summary>A container on one of its Docker networks has the name.</summary>
    public bool IsNeighbour { get; init; }

    /// <summary>Docker has yet to report such containers.</summary>
    public bool AreNeighboursPending { get; init; }

    /// <summary>The name is the CNAME target of a listed one. It counts only if <see cref="MayBeAlias"/>.</summary>
    public bool IsAlias { get; init; }

    /// <summary>No list can have a name without a dot, which is a container's.</summary>
    public bool MayBeAlias =>
        Rules is { IsPending: false, ExitServers: null } && !IsNeighbour && !Rules.Lists(Name) && Name.Contains('.');

    /// <summary>What the container's egress list makes of the query.</summary>
    public LookupPath Path => Rules switch
    {
        null => LookupPath.Usual,
        _ when IsNeighbour => Rules.GuardsEngine ? LookupPath.Engine : LookupPath.Usual,
        { IsPending: true } => LookupPath.Undecided,
        { ExitServers: not null } => WithEgress(LookupPath.Exit),
        _ when Rules.Lists(Name) || (MayBeAlias && IsAlias) => WithEgress(LookupPath.Listed),
        { RefusesUnlisted: false } => LookupPath.Usual,
        _ when AreNeighboursPending && !Name.Contains('.') => LookupPath.Undecided,
        _ => LookupPath.Refused,
    };

    /// <summary>Who is asked first on the usual path.</summary>
    /// <param name="isOutdated">Docker's resolver forwards to servers that the host no longer has.</param>
    /// <param name="mayBeLocal">The name may be one that Docker's resolver knows itself.</param>
    public Resolver First(bool isOutdated, bool mayBeLocal) => Reach switch
    {
        SandboxReach.Others => Resolver.EngineBriefly,
        SandboxReach.Outside when isOutdated => mayBeLocal ? Resolver.EngineBriefly : Resolver.None,
        SandboxReach.Outside => Resolver.Engine,
        _ => Resolver.None,
    };

    /// <summary>Who is asked on the usual path if <see cref="First"/> has no answer.</summary>
    /// <param name="hasChosen">The container has DNS servers of its own, and then never uses the host's.</param>
    public Resolver Second(bool hasChosen) => (hasChosen, Reach) switch
    {
        (true, _) => Resolver.Chosen,
        (_, SandboxReach.Outside) => Resolver.Host,
        _ => Resolver.None,
    };

    private LookupPath WithEgress(LookupPath path) => Reach == SandboxReach.Outside ? path : LookupPath.Usual;
}

/// <summary>What a sandbox can reach besides mesh networks.</summary>
public enum SandboxReach
{
    Nothing,

    /// <summary>Docker networks without egress: only Docker's resolver can know further names.</summary>
    Others,

    /// <summary>A default route.</summary>
    Outside,
}

public enum LookupPath
{
    /// <summary>As for a container without a list. The answer opens nothing.</summary>
    Usual,

    /// <summary>A neighbour on a Docker network, which only Docker's resolver knows.</summary>
    Engine,

    Listed,
    Exit,
    Refused,

    /// <summary>The list or the container's neighbours are not known yet.</summary>
    Undecided,
}

public enum Resolver
{
    None,

    /// <summary>Docker's resolver, which forwards what it does not know.</summary>
    Engine,

    /// <summary>Docker's resolver, for only as long as it takes to answer with a name of its own.</summary>
    EngineBriefly,

    /// <summary>The servers of <c>--dns</c>, or of dockerd's option.</summary>
    Chosen,

    /// <summary>The host's servers.</summary>
    Host,
}
