namespace MeshNet.Messages;

/// <summary>What membership knows of one node. <paramref name="StartNonce"/> is random per start: two live nonces under one id are two machines (R9).</summary>
public sealed record Member(
    NodeId Id,
    string Name,
    IPEndPoint Address,
    Incarnation Incarnation,
    ulong StartNonce,
    MemberStatus Status)
{
    /// <summary>Size limit for a later version's fields: a claim must share a datagram with others.</summary>
    public const int LaterBytesMax = 256;

    /// <summary>The admin cluster that the member belongs to.</summary>
    public AdminPosition Admin { get; init; }

    /// <summary>How gossip reaches it.</summary>
    public Reach Reach { get; init; } = Reach.Open;

    /// <summary>It is behind NAT or a firewall, so its address may be of no use to others, and may be another member's too.</summary>
    public bool IsOutboundOnly => Reach.Inbound != Inbound.Open;

    /// <summary>It has said that its records are not to be trusted (R9), so its containers count as dead.</summary>
    public bool IsQuarantined { get; init; }

    /// <summary>Fields added by a later version; only the member itself writes them.</summary>
    public LaterFields Later { get; init; }

    /// <summary>It is alive, with the name and address of a silent member, as after a reset or a reinstall.</summary>
    public bool HasTakenPlaceOf(Member silent) =>
        Status == MemberStatus.Alive && Name == silent.Name && Address.Equals(silent.Address);

    /// <summary>It sends heartbeats to this relay, and each of the two probes the other when one is late.</summary>
    public bool IsWatchedBy(Member relay) => IsOutboundOnly && Reach.Relays.Contains(relay.Id);

    /// <summary>All its relays are alive and watch it, so it needs no routine probes and no anti-entropy.</summary>
    public bool IsWatched(Func<NodeId, Member?> find) =>
        this is { Status: MemberStatus.Alive, Reach.Relays: { Length: > 0 } relays }
        && relays.All(id => find(id) is { Status: MemberStatus.Alive } relay && IsWatchedBy(relay));
}

/// <summary>A member's SWIM state. None of these affects the data path (I2).</summary>
public enum MemberStatus : byte
{
    Alive = 0,
    Suspect = 1,
    Dead = 2,

    /// <summary>It left gracefully; it is neither probed nor waited for.</summary>
    Left = 3,
}

/// <summary>SWIM's incarnation number: start epoch, then refutations, so that it rises across restarts (R7).</summary>
public readonly record struct Incarnation(uint Epoch, uint Refutations) : IComparable<Incarnation>
{
    public Incarnation Refute() => this with { Refutations = Refutations + 1 };

    public int CompareTo(Incarnation other) =>
        Epoch != other.Epoch ? Epoch.CompareTo(other.Epoch) : Refutations.CompareTo(other.Refutations);

    public override string ToString() => $"{Epoch}.{Refutations}";

    public static bool operator <(Incarnation left, Incarnation right) => left.CompareTo(right) < 0;

    public static bool operator >(Incarnation left, Incarnation right) => left.CompareTo(right) > 0;

    public static bool operator <=(Incarnation left, Incarnation right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Incarnation left, Incarnation right) => left.CompareTo(right) >= 0;
}

/// <summary>All members known to this node, itself included, sorted by id.</summary>
public sealed record MembershipView(NodeId Self, ImmutableSortedDictionary<NodeId, Member> Members)
{
    /// <summary>Members whose underlay address another has proved to hold (R22), until they announce a new one.</summary>
    public ImmutableSortedSet<NodeId> Displaced { get; init; } = [];

    /// <summary>Members whose last few acks all came through another member.</summary>
    public ImmutableSortedSet<NodeId> Indirect { get; init; } = [];

    /// <summary>Whether this run of the daemon has announced itself under its id.</summary>
    public IdentityState Identity { get; init; }

    /// <summary>This id has had another address, in this node's store or in another node's claim.</summary>
    public bool HasMoved { get; init; }

    /// <summary>Other members take another start of this id for alive, so another machine may be running.</summary>
    public bool HasRival { get; init; }

    /// <summary>Two machines have lately answered under this id.</summary>
    public bool HasTwin { get; init; }

    /// <summary>A later start of this id has declared itself a copy, so this machine is the original.</summary>
    public bool HasCopyYielded { get; init; }

    /// <summary>Why this node must not allocate or donate any more (R9); null while it may.</summary>
    public string? Quarantine { get; init; }

    /// <summary>Current problems for the operator: clones, and hosts rejected because the member table is full.</summary>
    public ImmutableArray<Problem> Problems { get; init; } = [];

    /// <summary>None of the other open hosts answers, or this host needs an open host and the mesh has none.</summary>
    public bool IsCutOff => BestOpenStatus switch
    {
        MemberStatus.Alive => false,
        MemberStatus.Suspect or MemberStatus.Dead => true,
        _ => Members.GetValueOrDefault(Self) is { IsOutboundOnly: true },
    };

    private MemberStatus? BestOpenStatus => Members.Values
        .Where(member => member.Id != Self && !member.IsOutboundOnly)
        .Min(member => (MemberStatus?)member.Status);
}

/// <summary>A daemon that starts at a new address may be a clone (R9). It does not announce itself until that is ruled out.</summary>
public enum IdentityState
{
    /// <summary>It takes part in the mesh.</summary>
    Announced,

    /// <summary>It is checking whether another machine answers under its id, and allocates nothing meanwhile.</summary>
    Checking,

    /// <summary>No member has answered. It works alone, as in any partition, and keeps retrying.</summary>
    Isolated,

    /// <summary>Another machine answers under its id. It never takes part.</summary>
    Clone,

    /// <summary>
    /// It is an old copy, and may be the clone of a host that is cut off. It never takes part either.
    /// </summary>
    OldCopy,
}
