namespace MeshNet.Actors.Docker.Repair;

/// <summary>A running container that is being disconnected from a network, and connected again.</summary>
internal sealed record Reconnection(CutOffContainer Container, ConfiguredNetwork Settings)
{
    public static Reconnection Decode(byte[] row)
    {
        WireReader reader = new(row);
        CutOffContainer container = new(reader.Text(), reader.Text(), reader.Text(), reader.Text());
        ConfiguredNetwork settings = new(container.Network, [.. reader.Texts()]);
        return new(container, settings with { MacAddress = reader.Text() });
    }

    public static void Encode(WireWriter writer, Reconnection reconnection)
    {
        (CutOffContainer container, ConfiguredNetwork settings) = reconnection;
        writer.Text(container.Id);
        writer.Text(container.Name);
        writer.Text(container.Network);
        writer.Text(container.EndpointId);
        writer.Texts(settings.Options);
        writer.Text(settings.MacAddress);
    }
}
