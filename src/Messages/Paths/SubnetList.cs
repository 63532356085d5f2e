namespace MeshNet.Messages;

/// <summary>The wire format of a list of subnets of both families.</summary>
public static class SubnetList
{
    public static void Write(WireWriter writer, ValueArray<IPNetwork> subnets)
    {
        writer.Varint((ulong)subnets.Length);
        foreach (IPNetwork subnet in subnets)
        {
            writer.Address(subnet.BaseAddress);
            writer.Byte((byte)subnet.PrefixLength);
        }
    }

    public static ValueArray<IPNetwork> Read(ref WireReader reader)
    {
        List<IPNetwork> subnets = [];
        for (int left = reader.Count(bytesEach: 6); left > 0; left--)
        {
            string text = string.Create(CultureInfo.InvariantCulture, $"{reader.Address()}/{reader.Byte()}");
            if (!IPNetwork.TryParse(text, out IPNetwork subnet))
            {
                throw new WireFormatException($"{text} is not a subnet");
            }

            subnets.Add(subnet);
        }

        return [.. subnets];
    }
}
