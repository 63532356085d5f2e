namespace MeshNet.Messages;

/// <summary>The multicast groups of one network that containers of a host listen to: only these hosts get a group's packets.</summary>
/// <param name="Groups">The MACs of the groups, sorted, <see cref="GroupsMax"/> at most.</param>
public sealed record ListeningRecord(ImmutableArray<MacAddress> Groups)
{
    public const int GroupsMax = 1024;

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Varint((ulong)Groups.Length);
        Span<byte> mac = stackalloc byte[MacAddress.Length];
        foreach (MacAddress group in Groups)
        {
            group.CopyTo(mac);
            writer.Raw(mac);
        }

        return writer.ToArray();
    }

    public static ListeningRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        MacAddress[] groups = new MacAddress[reader.Count(MacAddress.Length)];
        for (int i = 0; i < groups.Length; i++)
        {
            groups[i] = new MacAddress(reader.Raw(MacAddress.Length));
        }

        return new([.. groups]);
    }
}
