using System.Buffers.Binary;
using System.Security.Cryptography;

namespace MeshNet.Protocol.Bootstrap;

/// <summary>The issuer's record of an invitation. No other host has it, so its uses are counted exactly without any agreement between hosts.</summary>
/// <param name="Term">The <see cref="JoinSecret.Term"/> in which it was issued. An operator's key rotation revokes it.</param>
/// <param name="Expires">In Unix seconds, by the issuer's clock.</param>
public sealed record IssuedInvitation(ClusterSecret Secret, ulong Term, long Expires, int Uses)
{
    /// <limit of="Hosts" beyond="refused">Uses of an invitation</limit>
    public const int UsesMax = 10_000;

    /// <summary>A hash of each joiner's ephemeral public key, so that a repeated request is the same use.</summary>
    public ImmutableArray<UInt128> Joiners { get; init; } = [];

    public bool IsRevoked { get; init; }

    public string Id => Invitation.IdOf(Secret);

    public InvitationState StateAt(long now, JoinSecret key) =>
        IsRevoked || key.Term != Term ? InvitationState.Revoked
        : now >= Expires ? InvitationState.Expired
        : Joiners.Length >= Uses ? InvitationState.UsedUp
        : InvitationState.Valid;

    /// <returns>The verdict, and the record that must be committed before the key is sent.</returns>
    public (InvitationState Verdict, IssuedInvitation Next) Redeem(PublicKey joiner, long now, JoinSecret key)
    {
        UInt128 hash = BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(joiner.Bytes));
        return StateAt(now, key) switch
        {
            InvitationState.Valid or InvitationState.UsedUp when Joiners.Contains(hash) => (InvitationState.Valid, this),
            InvitationState.Valid => (InvitationState.Valid, this with { Joiners = Joiners.Add(hash) }),
            InvitationState refusal => (refusal, this),
        };
    }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Raw(Secret.Bytes);
        writer.UInt64(Term);
        writer.UInt64((ulong)Expires);
        writer.Varint((ulong)Uses);
        writer.Boolean(IsRevoked);
        writer.Varint((ulong)Joiners.Length);
        foreach (UInt128 joiner in Joiners)
        {
            writer.UInt128(joiner);
        }

        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">The row is damaged.</exception>
    public static IssuedInvitation Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        IssuedInvitation issued = new(new(reader.Raw(ClusterSecret.Length)), reader.UInt64(), (long)reader.UInt64(), reader.Int32()) { IsRevoked = reader.Boolean() };
        UInt128[] joiners = new UInt128[reader.Count(16)];
        for (int i = 0; i < joiners.Length; i++)
        {
            joiners[i] = reader.UInt128();
        }

        return issued with { Joiners = [.. joiners] };
    }
}

public enum InvitationState : byte
{
    Valid = 0,
    UsedUp = 1,
    Expired = 2,
    Revoked = 3,
}
