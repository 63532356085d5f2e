using System.Buffers.Binary;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Tests.Bpf;

/// <summary>Draws frames for a program. They are mostly right, so that it is followed to its end.</summary>
internal sealed class FrameTrial(int seed)
{
    private const int Frames = 20_000;

    /// <summary>What a program says of a frame that it leaves to others, and of one that it sends on.</summary>
    public const int Left = -1;
    public const int Redirected = 7;

    private readonly Random _random = new(seed);

    /// <summary>For the message of a failure.</summary>
    public int Seed => seed;

    /// <summary>Draws and judges many, in a network namespace.</summary>
    public static void Repeat(NetworkNamespace where, Action<FrameTrial> evaluate)
    {
        FrameTrial trial = new(Random.Shared.Next());
        where.Run(() =>
        {
            for (int count = 0; count < Frames; count++)
            {
                evaluate(trial);
            }
        });
    }

    public int Next(int from, int below) => _random.Next(from, below);

    public T Pick<T>(params ReadOnlySpan<T> values) => values[_random.Next(values.Length)];

    /// <summary>A frame whose MACs and EtherType are drawn, with anything behind them.</summary>
    public byte[] Begin(bool isIPv6, ReadOnlySpan<MacAddress> to, ReadOnlySpan<MacAddress> from)
    {
        byte[] whole = new byte[120];
        _random.NextBytes(whole);
        Pick(to).CopyTo(whole);
        Pick(from).CopyTo(whole.AsSpan(6));
        ushort type = (ushort)(isIPv6 ? 0x86dd : 0x0800);
        BinaryPrimitives.WriteUInt16BigEndian(whole.AsSpan(12), Pick(type, type, type, (ushort)0x0806));
        return whole;
    }

    /// <summary>Some are short. The kernel runs no program on less than an IP header.</summary>
    public byte[] End(bool isIPv6, byte[] whole) => whole[..(_random.Next(8) == 0 ? _random.Next(isIPv6 ? 54 : 34, 70) : whole.Length)];
}
