namespace MeshNet.Messages;

/// <summary>Short texts that a host's features tell the other hosts, by name. Unknown names are ignored.</summary>
public sealed record AttributesRecord(ImmutableSortedDictionary<string, string> Values)
{
    public static readonly AttributesRecord None =
        new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    public static AttributesRecord Decode(ReadOnlySpan<byte> bytes) => new(new WireReader(bytes).Map());

    public AttributesRecord With(string name, string value) =>
        new(value.Length == 0 ? Values.Remove(name) : Values.SetItem(name, value));

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Map(Values);
        return writer.ToArray();
    }
}
