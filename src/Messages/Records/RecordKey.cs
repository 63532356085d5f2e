using System.Buffers.Binary;

namespace MeshNet.Messages;

/// <summary>Names one record within its owner's log: a kind and up to two ids whose meaning the kind gives.</summary>
public readonly record struct RecordKey(RecordKind Kind, UInt128 First, UInt128 Second) : IComparable<RecordKey>
{
    /// <summary>One byte of kind and two ids.</summary>
    public const int EncodedBytes = 1 + 16 + 16;

    public static readonly RecordKey Head = new(RecordKind.Head, 0, 0);

    public static readonly RecordKey Node = new(RecordKind.Node, 0, 0);

    public static readonly RecordKey Leaving = new(RecordKind.Leaving, 0, 0);

    public static readonly RecordKey Epoch = new(RecordKind.Epoch, 0, 0);

    public static readonly RecordKey Withdrawn = new(RecordKind.Withdrawn, 0, 0);

    public static readonly RecordKey HostSubnets = new(RecordKind.HostSubnets, 0, 0);

    public static readonly RecordKey Ingress = new(RecordKind.Ingress, 0, 0);

    public static readonly RecordKey Bridges = new(RecordKind.Bridges, 0, 0);

    public static readonly RecordKey Key = new(RecordKind.Key, 0, 0);

    public static readonly RecordKey Admission = new(RecordKind.Admission, 0, 0);

    public static readonly RecordKey Tunnel = new(RecordKind.Tunnel, 0, 0);

    public static readonly RecordKey Paths = new(RecordKind.Paths, 0, 0);

    public static readonly RecordKey Encryption = new(RecordKind.Encryption, 0, 0);

    public static readonly RecordKey Attributes = new(RecordKind.Attributes, 0, 0);

    public static RecordKey Network(NetworkId network) => new(RecordKind.Network, network.Value, 0);

    public static RecordKey NetworkClosing(NetworkId network) => new(RecordKind.NetworkClosing, network.Value, 0);

    public static RecordKey NetworkUse(NetworkId network) => new(RecordKind.NetworkUse, network.Value, 0);

    public static RecordKey Listening(NetworkId network) => new(RecordKind.Listening, network.Value, 0);

    public static RecordKey Endpoint(NetworkId network, EndpointId endpoint) =>
        new(RecordKind.Endpoint, network.Value, endpoint.Value);

    public static RecordKey ClientRevoked(NetworkId network, EndpointId endpoint) => new(RecordKind.ClientRevoked, network.Value, endpoint.Value);

    public static RecordKey VirtualIp(NetworkId network, uint address) =>
        new(RecordKind.VirtualIp, network.Value, address);

    public static RecordKey Block(SpaceId space, Block block) =>
        new(RecordKind.Block, space.Value, ((UInt128)block.Start << 8) | block.PrefixLength);

    public static RecordKey Grant(NodeId recipient, ulong number) => new(RecordKind.Grant, recipient.Value, number);

    public static RecordKey GrantTaken(NodeId donor) => new(RecordKind.GrantTaken, donor.Value, 0);

    public static RecordKey RemovalSeen(NodeId removed) => new(RecordKind.RemovalSeen, removed.Value, 0);

    public static RecordKey AssertedOff(NodeId removed) => new(RecordKind.AssertedOff, removed.Value, 0);

    public static RecordKey OrphansAdopted(NodeId removed) => new(RecordKind.OrphansAdopted, removed.Value, 0);

    public NetworkId NetworkId => new(First);

    public EndpointId EndpointId => new(Second);

    public SpaceId SpaceId => new(First);

    public Block BlockValue => new((uint)(Second >> 8), (byte)Second);

    public NodeId NodeId => new(First);

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Kind);
        writer.UInt128(First);
        writer.UInt128(Second);
    }

    /// <summary>Writes the same bytes to a span that has room for them.</summary>
    public void Write(Span<byte> place)
    {
        place[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt128BigEndian(place[1..], First);
        BinaryPrimitives.WriteUInt128BigEndian(place[17..], Second);
    }

    public static RecordKey Read(ref WireReader reader) => new((RecordKind)reader.Byte(), reader.UInt128(), reader.UInt128());

    public int CompareTo(RecordKey other) =>
        Kind != other.Kind ? Kind.CompareTo(other.Kind)
        : First != other.First ? First.CompareTo(other.First)
        : Second.CompareTo(other.Second);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Kind}/{First:x}/{Second:x}");

    public static bool operator <(RecordKey left, RecordKey right) => left.CompareTo(right) < 0;

    public static bool operator >(RecordKey left, RecordKey right) => left.CompareTo(right) > 0;

    public static bool operator <=(RecordKey left, RecordKey right) => left.CompareTo(right) <= 0;

    public static bool operator >=(RecordKey left, RecordKey right) => left.CompareTo(right) >= 0;
}

/// <summary>What a record in a node's log is about. Numbers are never reused.</summary>
public enum RecordKind : byte
{
    /// <summary>The log's own header: its tombstone floor.</summary>
    Head = 0,

    /// <summary>The node itself: name, underlay address, VTEP, MTU, version.</summary>
    Node = 1,

    /// <summary>A network's immutable specification (R12).</summary>
    Network = 2,

    /// <summary>A network that is being deleted, as this node sees it (R13).</summary>
    NetworkClosing = 3,

    /// <summary>A container's attachment to a network.</summary>
    Endpoint = 4,

    /// <summary>A block of a space that this node owns.</summary>
    Block = 5,

    /// <summary>A block in transit from this node to another (R2).</summary>
    Grant = 6,

    /// <summary>The last grant that this node has taken from another (R2).</summary>
    GrantTaken = 7,

    /// <summary>This node is leaving, and names its successor (R21).</summary>
    Leaving = 8,

    /// <summary>The subnets that are already in use on this host.</summary>
    HostSubnets = 9,

    /// <summary>This host's public key, and its progress in key rotation.</summary>
    Key = 10,

    /// <summary>The ports that this host has opened for services.</summary>
    Ingress = 11,

    /// <summary>The bridges that this host exports.</summary>
    Bridges = 12,

    /// <summary>How this host takes part in encrypted networks.</summary>
    Tunnel = 13,

    /// <summary>What this host has found out about its paths to the others.</summary>
    Paths = 14,

    /// <summary>The newest epoch that this node helped to decide or had to pass on (R19).</summary>
    Epoch = 16,

    /// <summary>This node's acknowledgement of a removal, with its own claims (R20).</summary>
    RemovalSeen = 17,

    /// <summary>In a removed node's log: it has ended its endpoints and uses none of its blocks any more (R20).</summary>
    Withdrawn = 18,

    /// <summary>An operator's assertion that a removed node is off (R19).</summary>
    AssertedOff = 19,

    /// <summary>In a successor's log: it has adopted the removed node's blocks and networks (R20).</summary>
    OrphansAdopted = 20,

    /// <summary>Containers of this host that refer to a network, running or not (R13).</summary>
    NetworkUse = 24,

    /// <summary>The multicast groups of a network that containers of this host listen to.</summary>
    Listening = 25,

    /// <summary>How this host came in, and its tokens.</summary>
    Admission = 26,

    /// <summary>Whether the mesh encrypts the paths between public addresses.</summary>
    Encryption = 30,

    /// <summary>Asks the host of a WireGuard client to delete one of its endpoints.</summary>
    ClientRevoked = 34,

    /// <summary>An address that this node has set aside as a service's virtual IP.</summary>
    VirtualIp = 40,

    /// <summary>What this host's features tell the other hosts.</summary>
    Attributes = 44,

    /// <summary>The newest state of an edge that this host knows.</summary>
    Edge = 45,

    /// <summary>The newest choice for a service that this host knows.</summary>
    ServiceChoice = 46,
}
