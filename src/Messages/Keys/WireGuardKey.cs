namespace MeshNet.Messages;

/// <summary>A WireGuard public key (Curve25519, RFC 7748).</summary>
public sealed class WireGuardKey : IEquatable<WireGuardKey>
{
    public const int Length = 32;

    private readonly byte[] _bytes;

    public WireGuardKey(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
        {
            throw new ArgumentException($"a WireGuard key has {Length} bytes, not {bytes.Length}", nameof(bytes));
        }

        _bytes = bytes.ToArray();
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool Equals(WireGuardKey? other) => other is not null && Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => Equals(obj as WireGuardKey);

    public override int GetHashCode() => BitConverter.ToInt32(_bytes);

    /// <summary>Base64, as <c>wg show</c> prints it.</summary>
    public override string ToString() => Convert.ToBase64String(_bytes);
}
