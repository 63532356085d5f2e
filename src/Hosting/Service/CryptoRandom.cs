using System.Security.Cryptography;
using MeshNet.Protocol.Random;

namespace MeshNet.Hosting.Service;

/// <summary>The operating system's CSPRNG: a real host's ids and nonces must not be guessable.</summary>
public sealed class CryptoRandom : IRandomSource
{
    public ulong NextUInt64()
    {
        Span<byte> bytes = stackalloc byte[8];
        RandomNumberGenerator.Fill(bytes);
        return BitConverter.ToUInt64(bytes);
    }
}
