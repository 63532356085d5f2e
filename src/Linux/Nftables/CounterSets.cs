using System.Buffers.Binary;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>The dynamic sets in which rules count traffic until the daemon takes it into its history.</summary>
internal static class CounterSets
{
    public const string Refused = "refused";
    public const string Pinged = "pinged";
    public const string Seen = "seen";
    public const string Dropped = "dropped";

    /// <limit of="Hosts" beyond="further ones are not recorded">
    /// Peers and ports that the kernel counts within 5 s, or while the daemon is down
    /// </limit>
    public const int ElementsMax = 8192;

    public static bool IsOne(string set) => set.Split('_')[^1] is Refused or Pinged or Seen or Dropped;

    /// <param name="types">The types of the key's fields before the protocol and the port.</param>
    public static string Declare(string set, string types, string timeout = "1h") => $$"""
        set {{set}} {
            type {{types}} . inet_proto . inet_service
            size {{ElementsMax}}
            flags dynamic,timeout
            timeout {{timeout}}
        }
        """;

    /// <summary>Rules that apply "add", "update" or "delete" to a packet's element.</summary>
    public static string Rules(string verb, string set, string fields)
    {
        string start = $"{verb} @{set} {{ {fields} . meta l4proto . th dport";
        string end = verb == "delete" ? "}" : "counter }";
        return $$"""
            meta l4proto { tcp, udp, sctp } {{start}} {{end}}
            meta l4proto != { tcp, udp, sctp } {{start}} & 0 {{end}}
            """;
    }

    /// <summary>Reads and removes elements. A packet between those two steps is not counted.</summary>
    /// <param name="decode">Returns null for an element that is to stay.</param>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<T> Take<T>(NetworkNamespace inside, string table, Func<CountedElement, T?> decode)
        where T : class
    {
        TableName name = TableName.Parse(table);
        using NftablesSocket socket = new(inside);
        NftablesBatch batch = new();
        List<T> taken = [];
        try
        {
            foreach (AttributeTree set in socket.List(NFT_GETSET, name).Where(one => IsOne(one[NFTA_SET_NAME].Text)))
            {
                string setName = set[NFTA_SET_NAME].Text;
                List<SetElement> gone = [];
                IEnumerable<SetElement> all = socket.List(NFT_GETSETELEM, name, setName).SelectMany(SetElement.ReadAll);

                // A set that grows while it is listed can show an element twice.
                foreach (SetElement element in all.DistinctBy(one => $"{one}"))
                {
                    TimeSpan age = TimeSpan.FromMilliseconds(set[NFTA_SET_TIMEOUT].LongNumber - element.Expiration);
                    if (element.Packets is { } packets && decode(new(setName, element.Key, packets, age)) is { } one)
                    {
                        taken.Add(one);
                        gone.Add(element);
                    }
                }

                batch.DeleteElements(name, setName, gone);
            }

            batch.Commit(inside, $"take the counters of table {table}");
            return [.. taken];
        }
        catch (NftablesException refusal) when (refusal.Errno == LibC.ENOENT)
        {
            // There is no such table, or an element has just expired. The others stay for the next call.
            return [];
        }
    }
}

/// <param name="Age">The time since the element's last update.</param>
internal sealed record CountedElement(string Set, byte[] Key, long Packets, TimeSpan Age)
{
    /// <summary>The protocol and the port each fill four bytes at the key's end.</summary>
    public string What => Key[^8] switch
    {
        1 or 58 => "ping",
        6 => $"tcp/{Port}",
        17 => $"udp/{Port}",
        132 => $"sctp/{Port}",
        byte other => $"protocol {other}",
    };

    public ushort Port => BinaryPrimitives.ReadUInt16BigEndian(Key.AsSpan(^4));
}
