namespace MeshNet.Messages;

/// <summary>A host's P-256 public key. The point is validated when it is used, not here.</summary>
public sealed class PublicKey : IEquatable<PublicKey>
{
    /// <summary>Two coordinates of 32 bytes.</summary>
    public const int Length = 64;

    private readonly byte[] _bytes;

    public PublicKey(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
        {
            throw new ArgumentException($"a public key has {Length} bytes, not {bytes.Length}", nameof(bytes));
        }

        _bytes = bytes.ToArray();
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool Equals(PublicKey? other) => other is not null && Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => Equals(obj as PublicKey);

    public override int GetHashCode() => BitConverter.ToInt32(_bytes);

    public override string ToString() => Convert.ToHexStringLower(_bytes.AsSpan(0, 4));
}
