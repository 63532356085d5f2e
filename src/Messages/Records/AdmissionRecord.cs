namespace MeshNet.Messages;

/// <summary>How a host came in, and whom it lets in. One such record in any log means that the mesh's tokens only admit, and that a removal rotates the key.</summary>
/// <param name="Rank">Higher than that of every host that was a member before. The lowest rotates the key, because hosts that are off know it.</param>
public sealed record AdmissionRecord(ulong Rank)
{
    /// <summary>Null for the founder, and for a host that joined with the mesh's key.</summary>
    public Credential? AdmittedWith { get; init; }

    /// <summary>How many tokens of its own the host has printed.</summary>
    public ulong Serial { get; init; }

    /// <summary>The last of those.</summary>
    public TokenKey? Own { get; init; }

    /// <summary>The shared bootstrap secret, if the host has it.</summary>
    public TokenKey? Shared { get; init; }

    /// <summary>The id of the token or shared secret in the host's secret file, or empty.</summary>
    public string InFile { get; init; } = "";

    /// <summary>The operator accepts that hosts removed up to this epoch had the secret file.</summary>
    public ulong AcceptedEpoch { get; init; }

    /// <summary>The ids of the tokens that were revoked on this host.</summary>
    public ImmutableArray<string> Revoked { get; init; } = [];

    /// <summary>The hosts that were removed by force on this host while there was no majority for an epoch.</summary>
    public ImmutableArray<NodeId> LockedOut { get; init; } = [];

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Varint(Rank);
        writer.Boolean(AdmittedWith is not null);
        AdmittedWith?.Write(writer);
        writer.Varint(Serial);
        writer.Boolean(Own is not null);
        Own?.Write(writer);
        writer.Boolean(Shared is not null);
        Shared?.Write(writer);
        writer.Text(InFile);
        writer.Varint(AcceptedEpoch);
        writer.Varint((ulong)Revoked.Length);
        foreach (string id in Revoked)
        {
            writer.Text(id);
        }

        if (!LockedOut.IsEmpty)
        {
            writer.Varint((ulong)LockedOut.Length);
            foreach (NodeId host in LockedOut)
            {
                writer.Node(host);
            }
        }

        return writer.ToArray();
    }

    public static AdmissionRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        AdmissionRecord record = new(reader.Varint())
        {
            AdmittedWith = reader.Boolean() ? Credential.Read(ref reader) : null,
            Serial = reader.Varint(),
            Own = reader.Boolean() ? TokenKey.Read(ref reader) : null,
            Shared = reader.Boolean() ? TokenKey.Read(ref reader) : null,
            InFile = reader.Text(),
            AcceptedEpoch = reader.Varint(),
        };
        string[] revoked = new string[reader.Count(1)];
        for (int i = 0; i < revoked.Length; i++)
        {
            revoked[i] = reader.Text();
        }

        NodeId[] lockedOut = new NodeId[reader.AtEnd ? 0 : reader.Count(bytesEach: 16)];
        for (int i = 0; i < lockedOut.Length; i++)
        {
            lockedOut[i] = reader.Node();
        }

        return record with { Revoked = [.. revoked], LockedOut = [.. lockedOut] };
    }
}

/// <summary>What a member needs to accept an <see cref="AdmissionToken"/>. The token cannot be computed from it.</summary>
/// <param name="Generation">The <see cref="KeyId.Generation"/> in which it is valid.</param>
public sealed record TokenKey(ClusterSecret Channel, PublicKey Public, uint Generation)
{
    public string Id => Invitation.IdOf(Channel);

    public void Write(WireWriter writer)
    {
        writer.Raw(Channel.Bytes);
        writer.Raw(Public.Bytes);
        writer.Varint(Generation);
    }

    public static TokenKey Read(ref WireReader reader) => new(new(reader.Raw(ClusterSecret.Length)), new(reader.Raw(PublicKey.Length)), (uint)reader.Varint());
}

/// <summary>The credential with which a host joined.</summary>
/// <param name="Issuer">The host that issued it; unset for a shared secret.</param>
/// <param name="Generation">The <see cref="KeyId.Generation"/> in which it was valid.</param>
public sealed record Credential(CredentialKind Kind, string Id, NodeId Issuer, uint Generation)
{
    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Kind);
        writer.Text(Id);
        writer.Node(Issuer);
        writer.Varint(Generation);
    }

    public static Credential Read(ref WireReader reader) => new((CredentialKind)reader.Byte(), reader.Text(), reader.Node(), (uint)reader.Varint());
}

public enum CredentialKind : byte
{
    Token = 0,
    Invitation = 1,
    Secret = 2,
}
