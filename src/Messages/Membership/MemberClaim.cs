namespace MeshNet.Messages;

/// <summary>
/// One node's report about a member. For a suspicion or a death, <paramref name="Accuser"/> is the node whose probe failed; two accusers are two independent
/// confirmations. A <paramref name="Remembered"/> claim was loaded from disk: the member exists, but the reporting node has not heard of it since starting.
/// </summary>
public sealed record MemberClaim(Member Member, NodeId Accuser = default, bool Remembered = false)
{
    /// <summary>A name is a DNS label: 63 bytes and one to spare.</summary>
    public const int NameBytesMax = 64;

    /// <summary>The minimum size: length, id, flags, name, IPv4 address, port, incarnation, nonce.</summary>
    public const int WireBytesMin = 1 + 16 + 1 + 1 + 5 + 1 + 2 + 8;

    /// <summary>Part of the format: 0.7.0 lets heartbeats stand in for probes only if a claim says so.</summary>
    private const bool UsesHeartbeats = true;

    private const byte StatusMask = 0x0F;
    private const byte QuarantinedFlag = 0x20;
    private const byte AccuserFlag = 0x40;
    private const byte RememberedFlag = 0x80;

    /// <summary>How many bytes <see cref="Write"/> appends.</summary>
    public int WireLength
    {
        get
        {
            WireWriter writer = new(96);
            Write(writer);
            return writer.Length;
        }
    }

    /// <summary>Each claim is preceded by its length, so that a later version can append fields which this one passes on.</summary>
    public void Write(WireWriter writer)
    {
        WireWriter claim = new(96);
        claim.Node(Member.Id);
        int flags = (Accuser == default ? 0 : AccuserFlag) | (Remembered ? RememberedFlag : 0);
        claim.Byte((byte)((byte)Member.Status | flags | (Member.IsQuarantined ? QuarantinedFlag : 0)));
        claim.Text(Member.Name);
        claim.SocketAddress(Member.Address);
        claim.Varint(Member.Incarnation.Epoch);
        claim.Varint(Member.Incarnation.Refutations);
        claim.UInt64(Member.StartNonce);
        if (Accuser != default)
        {
            claim.Node(Accuser);
        }

        claim.UInt64(((ulong)Member.Admin.Start << 32) | Member.Admin.Partition);
        Member.Reach.Write(claim);
        claim.Boolean(UsesHeartbeats);
        Member.Later.Write(claim);
        writer.Bytes(claim.Written);
    }

    public static MemberClaim Read(ref WireReader reader) => Interning.Decode(reader.Bytes(), Decode);

    private static MemberClaim Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        NodeId id = reader.Node();
        byte flags = reader.Byte();
        string name = reader.Text(NameBytesMax);
        IPEndPoint address = reader.SocketAddress();
        Incarnation incarnation = new(reader.UInt32Varint(), reader.UInt32Varint());
        ulong nonce = reader.UInt64();
        NodeId accuser = (flags & AccuserFlag) != 0 ? reader.Node() : default;
        MemberStatus status = (MemberStatus)(flags & StatusMask);

        ulong admin = reader.UInt64();

        // 0.7.0 ends here for a member that it remembers from a version without NAT traversal.
        Reach reach = reader.AtEnd ? Reach.Open : Reach.Read(ref reader);

        // The flag for heartbeats, which a host that is too old omits.
        _ = !reader.AtEnd && reader.Boolean();
        LaterFields later = LaterFields.Read(ref reader, Member.LaterBytesMax);
        Member member = new(id, name, address, incarnation, nonce, status)
        {
            Admin = new((uint)(admin >> 32), (uint)admin),
            Reach = reach,
            IsQuarantined = (flags & QuarantinedFlag) != 0,
            Later = later,
        };
        return status <= MemberStatus.Left
            ? new(member, accuser, (flags & RememberedFlag) != 0)
            : throw new WireFormatException($"member status {(byte)status} is not known to this version");
    }

    internal static void WriteAll(WireWriter writer, IReadOnlyCollection<MemberClaim> claims)
    {
        writer.Varint((ulong)claims.Count);
        foreach (MemberClaim claim in claims)
        {
            claim.Write(writer);
        }
    }

    internal static MemberClaim[] ReadAll(ref WireReader reader)
    {
        MemberClaim[] claims = new MemberClaim[reader.Count(WireBytesMin)];
        for (int i = 0; i < claims.Length; i++)
        {
            claims[i] = Read(ref reader);
        }

        return claims;
    }
}
