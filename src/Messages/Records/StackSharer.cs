namespace MeshNet.Messages;

/// <summary>A container that runs in another's network stack (<c>--network container:NAME</c>), and so has no endpoint of its own.</summary>
public sealed record StackSharer(string ContainerId, string Name, EndpointHealth Health, ValueArray<PortRange> Ports, ContainerLabels Labels)
{
    /// <limit of="Docker API" beyond="the rest are left out, with a notice">Containers that share one container's network stack</limit>
    public const int PerStackMax = 64;

    private const int BytesMin = 5;

    internal static void WriteAll(WireWriter writer, ImmutableArray<StackSharer> sharers)
    {
        writer.Varint((ulong)sharers.Length);
        foreach (StackSharer sharer in sharers)
        {
            writer.Text(sharer.ContainerId);
            writer.Text(sharer.Name);
            writer.Byte((byte)sharer.Health);
            writer.Varint((ulong)sharer.Ports.Length);
            foreach (PortRange port in sharer.Ports)
            {
                port.Write(writer);
            }

            sharer.Labels.Write(writer);
        }
    }

    internal static ImmutableArray<StackSharer> ReadAll(ref WireReader reader)
    {
        StackSharer[] sharers = new StackSharer[reader.Count(BytesMin)];
        for (int i = 0; i < sharers.Length; i++)
        {
            sharers[i] = new(reader.Text(), reader.Text(), (EndpointHealth)reader.Byte(), PortCodec.ReadAll(ref reader), ContainerLabels.Read(ref reader));
        }

        return [.. sharers];
    }
}
