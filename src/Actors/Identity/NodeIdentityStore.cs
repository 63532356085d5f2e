using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Identity;

/// <summary>
/// Stores the host's identity, bound to the machine (R9). A cloned or restored disk must not act as a host that may still be running elsewhere, or has published more
/// than the copy contains.
/// </summary>
public sealed class NodeIdentityStore(IDurableStore store, IStartWitness witness)
{
    public const string Bucket = "identity";

    /// <summary>The largest <c>step</c> of a start that makes sense: 2^24 epochs last for half a million starts.</summary>
    public const int StepMax = 64;

    private const byte Version = 1;
    private const string OtherMachine = "was made on another machine";

    private static readonly byte[] NodeKey = "node"u8.ToArray();
    private static readonly byte[] EpochKey = "epoch"u8.ToArray();
    private static readonly byte[] MachineKey = "machine"u8.ToArray();

    /// <summary>Null on a machine that is not in a mesh.</summary>
    /// <exception cref="StoreException">The row is not one that this program wrote.</exception>
    public NodeIdentity? Read()
    {
        if (Row(NodeKey) is not { } row)
        {
            return null;
        }

        try
        {
            return Decode(row);
        }
        catch (WireFormatException damage)
        {
            throw new StoreException($"this host's stored identity cannot be read: {damage.Message}", damage);
        }
    }

    /// <summary>Stores a new identity, with fsync.</summary>
    /// <exception cref="StoreException">One exists already, or the write failed.</exception>
    public void Create(NodeIdentity identity)
    {
        if (Read() is { } present)
        {
            throw new StoreException(
                $"this machine is already host {present.Name} ({present.Id.ToShortString()}) of mesh {present.Cluster}: "
                + "remove it with 'meshnet leave', then 'meshnet reset'");
        }

        store.Commit([new StoreWrite(Bucket, NodeKey, Encode(identity))]);
    }

    /// <summary>Raises the epoch with fsync, before the first datagram. Another machine starts as a clone.</summary>
    /// <param name="machine">This machine, now.</param>
    /// <param name="step">
    /// The epoch increment, at least 1. Random, so that rolling back disk and witness to the same point twice does not reuse an epoch, which would make the two runs'
    /// records indistinguishable.
    /// </param>
    /// <exception cref="StoreException">No identity, a store older than the last start, or a failed write.</exception>
    public StartedIdentity Start(MachineIdentity machine, uint step = 1)
    {
        NodeIdentity identity = ReadMember();
        uint last = Row(EpochKey) is { } row ? DecodeEpoch(row) : 0;
        uint seen = witness.Read();
        if (seen > last)
        {
            throw new StoreException(
                $"the state database of host {identity.Name} ends with start {last}, but there was a start {seen}: it was restored from an older copy, and other hosts may "
                + "rely on state that it has lost. Make this a new host: run 'meshnet reset --force', start the daemon, then run 'meshnet join' "
                + $"with '--replace {identity.Id.ToShortString()}'");
        }

        uint epoch = last + step;
        WireWriter writer = new(8);
        writer.Varint(epoch);
        string? difference = FindDifference(identity, machine);
        StoreWrite[] rows = difference is null ? Binding(identity, machine) : [Quarantine(identity, difference)];
        store.Commit([new StoreWrite(Bucket, EpochKey, writer.ToArray()), .. rows]);
        witness.Write(epoch);
        NodeIdentity started = difference is null ? identity with { Fingerprint = machine.Fingerprint } : identity;
        return new(started, epoch) { FormerEpoch = last };
    }

    /// <summary>Binds the state to this machine, on the operator's confirmation.</summary>
    /// <exception cref="StoreException">No identity, or the write failed.</exception>
    public NodeIdentity Confirm(MachineIdentity machine)
    {
        NodeIdentity identity = ReadMember();
        store.Commit(Binding(identity, machine));
        return identity;
    }

    /// <inheritdoc cref="HostStep.ChangeIdentity"/>
    /// <exception cref="StoreException">The write failed, and nothing has changed.</exception>
    public void Change(FormerSelf former, string name, MachineIdentity machine)
    {
        NodeIdentity identity = ReadMember();
        ClusterSecret newest = Keyring.Load(store.Read, identity.Secret).Newest.Secret;
        NodeIdentity next = identity with { Id = former.Successor, Name = name, Secret = newest };
        IEnumerable<StoreWrite> erased =
            identity.Id == former.Successor ? StoreEraser.ForClone(store) : StoreEraser.ForNewId(store, former);
        store.Commit([.. erased, .. Binding(next, machine), LifeRows.NoFounder, former.ToRow()]);
    }

    /// <summary>Stores the current name, and the current secret, because the old one may have leaked.</summary>
    /// <exception cref="StoreException">The write failed.</exception>
    public void Renew(NodeIdentity identity, ClusterSecret secret)
    {
        if (!identity.Secret.Equals(secret) || identity.Name != ReadMember().Name)
        {
            store.Commit([new StoreWrite(Bucket, NodeKey, Encode(identity with { Secret = secret }))]);
        }
    }

    private NodeIdentity ReadMember() => Read() ?? throw new StoreException("this machine is not in a mesh: run 'meshnet init' or 'meshnet join'");

    private static StoreWrite Quarantine(NodeIdentity identity, string difference) => QuarantineRows.CloneRow(
        $"this host is in quarantine: the state of host {identity.Name} ({identity.Id.ToShortString()}) "
        + $"{OtherMachine}: {difference}. If this is a copy, run 'meshnet rejoin' to make it a host of its own. If it "
        + "is the same machine, or the other one is off for good, stop the daemon, run 'meshnet confirm-machine', and "
        + "start the daemon");

    /// <summary>Also updates the fingerprint, and ends a quarantine as another machine.</summary>
    private StoreWrite[] Binding(NodeIdentity identity, MachineIdentity machine)
    {
        StoreWrite[] rows =
        [
            new(Bucket, MachineKey, machine.Encode()),
            new(Bucket, NodeKey, Encode(identity with { Fingerprint = machine.Fingerprint })),
        ];
        string reason = QuarantineRows.CloneReason(store.Read) ?? "";
        bool wasOther = reason.Contains(OtherMachine, StringComparison.Ordinal);
        return wasOther ? [.. rows, QuarantineRows.CloneRow(null)] : rows;
    }

    private string? FindDifference(NodeIdentity identity, MachineIdentity machine)
    {
        try
        {
            return Row(MachineKey) is { } row ? machine.FindDifference(MachineIdentity.Decode(row)) : machine.FindDifference(identity.Fingerprint);
        }
        catch (WireFormatException)
        {
            // The fingerprint is as good as the damaged row unless a disk has gone.
            return machine.FindDifference(identity.Fingerprint);
        }
    }

    private byte[]? Row(byte[] key)
    {
        foreach ((byte[] found, byte[] value) in store.Read(Bucket))
        {
            if (found.AsSpan().SequenceEqual(key))
            {
                return value;
            }
        }

        return null;
    }

    private static byte[] Encode(NodeIdentity identity)
    {
        WireWriter writer = new(128);
        writer.Byte(Version);
        writer.Node(identity.Id);
        writer.Text(identity.Name);
        writer.UInt128(identity.Cluster.Value);
        writer.Raw(identity.Secret.Bytes);
        writer.Text(identity.Fingerprint);
        return writer.ToArray();
    }

    private static NodeIdentity Decode(byte[] row)
    {
        WireReader reader = new(row);
        byte version = reader.Byte();
        return version == Version
            ? new NodeIdentity(
                reader.Node(),
                reader.Text(MemberClaim.NameBytesMax),
                new ClusterId(reader.UInt128()),
                new ClusterSecret(reader.Raw(ClusterSecret.Length)),
                reader.Text())
            : throw new WireFormatException($"it has version {version}, and this program knows only {Version}");
    }

    private static uint DecodeEpoch(byte[] row)
    {
        try
        {
            return new WireReader(row).UInt32Varint();
        }
        catch (WireFormatException damage)
        {
            throw new StoreException($"the number of this host's last start cannot be read: {damage.Message}", damage);
        }
    }
}
