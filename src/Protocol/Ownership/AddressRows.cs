namespace MeshNet.Protocol.Ownership;

/// <summary>The stored form of address states.</summary>
public static class AddressRows
{
    public static byte[] Key(SpaceId space, uint address)
    {
        WireWriter writer = new(20);
        writer.UInt128(space.Value);
        writer.UInt32(address);
        return writer.ToArray();
    }

    public static byte[] Value(AddressState state)
    {
        WireWriter writer = new();
        writer.Byte((byte)state.Phase);
        writer.Endpoint(state.Endpoint);
        writer.Text(state.Container);
        writer.Boolean(state.ByLabel);
        writer.Text(state.Name);
        return writer.ToArray();
    }

    public static (SpaceId Space, uint Address) ReadKey(ReadOnlySpan<byte> key)
    {
        WireReader reader = new(key);
        return (new SpaceId(reader.UInt128()), reader.UInt32());
    }

    /// <summary>The time is not stored, since the clock restarts at each boot.</summary>
    public static AddressState ReadValue(ReadOnlySpan<byte> value)
    {
        WireReader reader = new(value);
        return new((AddressPhase)reader.Byte(), reader.Endpoint(), TimeSpan.Zero, reader.Text(), reader.Boolean())
        {
            Name = reader.Text(),
        };
    }
}
