namespace MeshNet.Messages;

/// <summary>
/// One host's containers, running or not, that refer to a network and so block its removal (R13). Only a few are named, so that a host with hundreds rarely rewrites
/// the record when one comes or goes.
/// </summary>
/// <param name="Containers">Sorted names, at most <see cref="NamesMax"/>.</param>
/// <param name="More">There are more than those named.</param>
public sealed record NetworkUse(ValueArray<string> Containers, bool More)
{
    public const int NamesMax = 5;

    /// <summary>Docker limits a container's name to the length of a file name.</summary>
    private const int NameLengthMax = 255;

    /// <summary>The limit for <see cref="Fixed"/>; beyond it the lowest addresses are kept.</summary>
    /// <limit of="Networks" beyond="the higher ones are not protected while their containers are stopped">Fixed addresses per network and host</limit>
    public const int FixedMax = 4096;

    /// <limit of="Networks" beyond="the last ones in the alphabet do not keep their names while they are stopped">
    /// Bytes in the names of one host's services on a network
    /// </limit>
    public const int ServiceBytesMax = 16 * 1024;

    private const int ServiceBytesMin = 6;

    /// <summary>Their static addresses (<c>--ip</c> or label), ascending: no host assigns these automatically.</summary>
    public ValueArray<uint> Fixed { get; init; } = [];

    /// <summary>The names for which they want a virtual IP, sorted and in lower case.</summary>
    public ValueArray<string> VirtualIps { get; init; } = [];

    /// <summary>Their services, sorted, those of Compose first.</summary>
    public ValueArray<ListedService> Services { get; init; } = [];

    /// <summary>The id that this restored host had. The copies of data that it lists are now this host's.</summary>
    public NodeId? Replaces { get; init; }

    /// <summary>False if it only lists removed services or marks a former use, which blocks only a prune.</summary>
    public bool HasContainers => !Containers.IsEmpty;

    public NetworkUse WithServices(IEnumerable<ListedService> sorted)
    {
        int bytes = 0;
        return this with { Services = [.. sorted.TakeWhile(one => (bytes += one.TextBytes) <= ServiceBytesMax)] };
    }

    public static NetworkUse Of(IEnumerable<string> containers)
    {
        string[] names = [.. containers.Order(StringComparer.Ordinal).Take(NamesMax + 1)];
        return new([.. names.Take(NamesMax).Select(name => name[..Math.Min(name.Length, NameLengthMax)])], names.Length > NamesMax);
    }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Texts(Containers);
        writer.Boolean(More);
        writer.Varint((ulong)Fixed.Length);
        foreach (uint address in Fixed)
        {
            writer.UInt32(address);
        }

        if (!VirtualIps.IsEmpty || !Services.IsEmpty)
        {
            writer.Texts(VirtualIps);
        }

        if (!Services.IsEmpty)
        {
            writer.Varint((ulong)Services.Length);
            foreach (ListedService service in Services)
            {
                service.Write(writer);
            }

            // No host has the id 0.
            writer.Node(Replaces ?? default);
            foreach (ListedService service in Services)
            {
                writer.Bytes(service.EncodeDetails());
            }
        }

        return writer.ToArray();
    }

    public static NetworkUse Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        NetworkUse use = new([.. reader.Texts()], reader.Boolean());
        uint[] addresses = new uint[reader.AtEnd ? 0 : reader.Count(sizeof(uint))];
        for (int index = 0; index < addresses.Length; index++)
        {
            addresses[index] = reader.UInt32();
        }

        use = use with { Fixed = [.. addresses], VirtualIps = reader.AtEnd ? [] : [.. reader.Texts()] };
        ListedService[] services = new ListedService[reader.AtEnd ? 0 : reader.Count(ServiceBytesMin)];
        for (int index = 0; index < services.Length; index++)
        {
            services[index] = ListedService.Read(ref reader);
        }

        NodeId former = reader.AtEnd ? default : reader.Node();
        for (int index = 0; index < services.Length && !reader.AtEnd; index++)
        {
            services[index] = services[index].WithDetails(reader.Bytes());
        }

        return use with { Services = [.. services], Replaces = former == default ? null : former };
    }
}
