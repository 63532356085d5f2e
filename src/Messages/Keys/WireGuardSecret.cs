using System.Security.Cryptography;

namespace MeshNet.Messages;

/// <summary>A 32-byte secret: a private key or a preshared key.</summary>
public sealed class WireGuardSecret : IEquatable<WireGuardSecret>
{
    /// <summary>All zeros, which to WireGuard means no key.</summary>
    public static readonly WireGuardSecret None = new(new byte[WireGuardKey.Length]);

    private readonly byte[] _bytes;

    public WireGuardSecret(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != WireGuardKey.Length)
        {
            throw new ArgumentException($"a WireGuard secret has {WireGuardKey.Length} bytes, not {bytes.Length}", nameof(bytes));
        }

        _bytes = bytes.ToArray();
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsNone => Equals(None);

    public bool Equals(WireGuardSecret? other) => other is not null && CryptographicOperations.FixedTimeEquals(_bytes, other._bytes);

    public override bool Equals(object? obj) => Equals(obj as WireGuardSecret);

    public override int GetHashCode() => BitConverter.ToInt32(_bytes);

    public override string ToString() => "(secret)";
}
