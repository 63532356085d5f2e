namespace MeshNet.Messages;

/// <summary>A host's progress in key rotation, and the public key that new keys are wrapped for.</summary>
/// <param name="Own">The host's public key, which never changes.</param>
/// <param name="Newest">The newest of the mesh's keys that it has.</param>
/// <param name="Primary">The key that it encrypts with.</param>
public sealed record KeyRecord(PublicKey Own, KeyId Newest, KeyId Primary)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Raw(Own.Bytes);
        Newest.Write(writer);
        Primary.Write(writer);
        return writer.ToArray();
    }

    public static KeyRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(new PublicKey(reader.Raw(PublicKey.Length)), KeyId.Read(ref reader), KeyId.Read(ref reader));
    }
}
