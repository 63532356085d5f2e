namespace MeshNet.Actors.Docker.Repair;

/// <summary>What the store keeps of <see cref="ExpectedNetworks"/>.</summary>
/// <param name="SettledError">The error of a start after which the container had all its networks.</param>
internal sealed record SavedNetworks(ValueArray<ConfiguredNetwork> Networks, string SettledError = "")
{
    public static SavedNetworks Decode(byte[] row)
    {
        WireReader reader = new(row);
        List<ConfiguredNetwork> networks = [];
        for (int left = reader.Count(bytesEach: 4); left > 0; left--)
        {
            ConfiguredNetwork network = new(reader.Text(), [.. reader.Texts()]);
            networks.Add(network with { MacAddress = reader.Text(), IsIncomplete = reader.Boolean() });
        }

        return new([.. networks], reader.Text());
    }

    public static void Encode(WireWriter writer, SavedNetworks saved)
    {
        writer.Varint((ulong)saved.Networks.Length);
        foreach (ConfiguredNetwork network in saved.Networks)
        {
            writer.Text(network.Name);
            writer.Texts(network.Options);
            writer.Text(network.MacAddress);
            writer.Boolean(network.IsIncomplete);
        }

        writer.Text(saved.SettledError);
    }
}
