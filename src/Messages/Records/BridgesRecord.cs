using System.Runtime.InteropServices;

namespace MeshNet.Messages;

/// <summary>A host-local bridge, such as docker0, whose containers other hosts can reach by address.</summary>
/// <param name="Name">The interface name.</param>
public readonly record struct ExportedBridge(string Name, Block Subnet);

/// <summary>The bridges that a host has exported.</summary>
public sealed record BridgesRecord(ImmutableArray<ExportedBridge> Bridges)
{
    private const int BytesEach = 6;

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Varint((ulong)Bridges.Length);
        foreach (ExportedBridge bridge in Bridges)
        {
            writer.Text(bridge.Name);
            writer.Block(bridge.Subnet);
        }

        return writer.ToArray();
    }

    public static BridgesRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        ExportedBridge[] bridges = new ExportedBridge[reader.Count(BytesEach)];
        for (int i = 0; i < bridges.Length; i++)
        {
            bridges[i] = new(reader.Text(), reader.Block());
        }

        return new(ImmutableCollectionsMarshal.AsImmutableArray(bridges));
    }
}
