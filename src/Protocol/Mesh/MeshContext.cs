using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>State shared by the parts of one node's mesh state machine.</summary>
public sealed class MeshContext
{
    /// <summary>Leaves room below the first stamp: each takeover of a name needs a smaller one (<see cref="EndpointNames"/>).</summary>
    private const ulong LamportMin = 10_000;

    public MeshContext()
    {
        Epochs = new(this);
        Admissions = new(this);
        Edges = new(this);
        FormerIds = new(this);
        Copies = new(this);
    }

    public required MeshSettings Settings { get; init; }

    public required IRandomSource Random { get; init; }

    public required Outbox Outbox { get; init; }

    public required Journal Journal { get; init; }

    public required ReplicaSet Replicas { get; init; }

    public required NetworkTable Table { get; init; }

    public required OwnerMap Owners { get; init; }

    public required BlockLedger Ledger { get; init; }

    public required BlockRequester Requester { get; init; }

    public required AddressAllocators Allocators { get; init; }

    public required Acknowledgements Acknowledgements { get; init; }

    /// <summary>Which addresses were released anywhere a moment ago.</summary>
    public RecentReleases Releases { get; } = new();

    public Lag Lag { get; } = new();

    public GossipPace Pace { get; } = new();

    /// <summary>Who votes, and who was removed.</summary>
    public EpochHistory Epochs { get; }

    internal Admissions Admissions { get; }

    internal EdgeService Edges { get; }

    /// <summary>The id that this host has given up in a rejoin.</summary>
    internal FormerSelf? Former { get; set; }

    internal FormerIds FormerIds { get; }

    internal CopiedContainers Copies { get; }

    public NodeId Self => Journal.Log.Owner;

    /// <summary>The kernel's monotonic clock at the input that is being handled.</summary>
    public TimeSpan Now { get; set; }

    /// <summary>The blocks of a network that is gone mean nothing.</summary>
    public bool IsAlive(SpaceId space) =>
        space == SpaceId.AutomaticPool || space == SpaceId.Vni || Table.Network(space.Network) is not null;

    /// <summary>Sets one of this host's attributes; an empty value deletes it.</summary>
    public void Describe(string name, string value) =>
        Journal.Put(RecordKey.Attributes, AttributesOf(Self).With(name, value).Encode());

    public AttributesRecord AttributesOf(NodeId host) => Replicas.Log(host)?.Value(RecordKey.Attributes) is { } stored
        ? AttributesRecord.Decode(stored)
        : AttributesRecord.None;

    /// <summary>The next Lamport stamp: above all that any log has shown.</summary>
    public ulong NextLamport()
    {
        _lamport = Math.Max(Math.Max(_lamport, Table.Lamport), LamportMin) + 1;
        return _lamport;
    }

    private ulong _lamport;
}
