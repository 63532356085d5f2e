using System.Buffers.Binary;

namespace MeshNet.Protocol.Membership;

/// <summary>A member's persisted record, to find it again after a power cut. A removed id is kept forever (R12).</summary>
public sealed record RememberedPeer(NodeId Id, string Name, IPEndPoint Address, uint Epoch, ulong StartNonce, RememberedPeer.Standing State)
{
    public const string Bucket = "peers";

    private const byte Version = 1;

    public enum Standing : byte
    {
        Member = 0,
        Left = 1,
        Removed = 2,
    }

    /// <summary>Open if the stored row ends before it.</summary>
    public Inbound Inbound { get; init; }

    public static RememberedPeer Of(Member member) => new(
        member.Id,
        member.Name,
        member.Address,
        member.Incarnation.Epoch,
        member.StartNonce,
        member.Status == MemberStatus.Left ? Standing.Left : Standing.Member)
    {
        Inbound = member.Reach.Inbound,
    };

    public Member ToMember() =>
        new(Id, Name, Address, new Incarnation(Epoch, 0), StartNonce, State == Standing.Left ? MemberStatus.Left : MemberStatus.Dead)
        {
            Reach = new(Inbound, []),
        };

    public StoreWrite ToRow()
    {
        byte[] key = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(key, Id.Value);
        WireWriter writer = new(64);
        writer.Byte(Version);
        writer.Byte((byte)State);
        writer.Text(Name);
        writer.SocketAddress(Address);
        writer.Varint(Epoch);
        writer.UInt64(StartNonce);
        writer.Byte((byte)Inbound);
        return new StoreWrite(Bucket, key, writer.ToArray());
    }

    /// <exception cref="WireFormatException">The row is not one that this version or an earlier one wrote.</exception>
    public static RememberedPeer FromRow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        WireReader id = new(key);
        WireReader reader = new(value);
        byte version = reader.Byte();
        if (version != Version)
        {
            throw new WireFormatException($"a remembered peer has version {version}, and this program knows only {Version}");
        }

        Standing state = (Standing)reader.Byte();
        return new RememberedPeer(
            id.Node(),
            reader.Text(MemberClaim.NameBytesMax),
            reader.SocketAddress(),
            reader.UInt32Varint(),
            reader.UInt64(),
            state <= Standing.Removed ? state : throw new WireFormatException($"a remembered peer has the unknown state {(byte)state}"))
        {
            Inbound = reader.AtEnd ? Inbound.Open : (Inbound)reader.Byte(),
        };
    }
}
