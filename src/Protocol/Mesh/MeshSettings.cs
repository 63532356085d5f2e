namespace MeshNet.Protocol.Mesh;

/// <summary>The mesh state machine's constants; <c>hocon/reference.conf</c> explains each value.</summary>
public sealed record MeshSettings
{
    /// <summary>How often one random peer is asked whether its content is the same.</summary>
    public TimeSpan AntiEntropyInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Up to this many members a change is sent to each by its writer; above, down a tree.</summary>
    public int PushDirectLimit { get; init; } = 256;

    public int PushFanOut { get; init; } = 8;

    /// <summary>Over how many independent trees a change goes.</summary>
    public int PushRedundancy { get; init; } = 2;

    /// <summary>How long a deletion is remembered as a tombstone.</summary>
    public TimeSpan TombstoneRetention { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Where networks without <c>--subnet</c> get theirs.</summary>
    public Block AutomaticPool { get; init; } = DefaultPool;

    /// <summary>10.0.0.0/8.</summary>
    public static Block DefaultPool => new(0x0A000000, 8);

    /// <summary>The prefix length of an automatic subnet.</summary>
    public byte AutomaticPrefix { get; init; } = 24;

    /// <summary>The mesh's first VNI: derived from its id, so that two meshes on one underlay rarely collide (R18).</summary>
    public uint VniStart { get; init; } = 4096;

    /// <summary>Networks made on this host are encrypted, whatever their options say.</summary>
    public bool EncryptsAll { get; init; }

    /// <summary>How long a released address is held back from reuse (R4).</summary>
    public TimeSpan HoldTime { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long an address or a pool that Docker asked for waits to be bound.</summary>
    public TimeSpan ReservationTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long one donor has to answer before the next is asked.</summary>
    public TimeSpan AskTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long the first address of a network that has just been made waits for all live members to know it (R16).</summary>
    public TimeSpan AcknowledgeTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a starting node waits to learn how much of its log peers hold before it allocates (R9).</summary>
    public TimeSpan EchoTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>For simulations only.</summary>
    public Sabotage Sabotage { get; init; }

    /// <summary>How long a request that waits for a block may wait in all.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often the voter with the lowest id checks whether voters must be added or released.</summary>
    public TimeSpan EpochInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>This host belongs to an automatic set-up.</summary>
    public bool HasBootstrapSecret { get; init; }

    /// <summary>Only the tests of <c>token upgrade</c> turn this off, to found a mesh whose token is its key.</summary>
    public bool FoundsWithLockout { get; init; } = true;

    /// <summary>How long a removed node waits between deleting its endpoints and logging its withdrawal, for the kernel to follow.</summary>
    public TimeSpan WithdrawalTime { get; init; } = TimeSpan.FromSeconds(2);
}
