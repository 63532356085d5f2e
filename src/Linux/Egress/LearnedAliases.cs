using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;

namespace MeshNet.Linux.Egress;

/// <summary>
/// The CNAME targets that count as listed for one container, each for its record's TTL. The next daemon finds them in a
/// set of the link's table, which no rule uses. An element is a digest, and its last second on the monotonic clock.
/// </summary>
internal sealed class LearnedAliases
{
    public const string Declaration = $"set {Set} {{\ntype ipv6_addr\n}}\n";

    /// <limit of="Containers" beyond="the one that expires first makes room">
    /// CNAME targets remembered for the domain names of an egress list
    /// </limit>
    public const int CountMax = 1024;

    public const string Set = "aliases";

    /// <summary>A client starts the TTL later than we do, and may have to repeat its query.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    private readonly Dictionary<UInt128, uint> _ends = [];

    public bool Has(string pattern, string name, TimeSpan now) =>
        _ends.GetValueOrDefault(DigestOf(pattern, name)) > now.TotalSeconds;

    /// <returns>The elements for the new aliases. <see cref="Write"/> records the renewal of the others.</returns>
    public List<SetElement> Learn(string pattern, DnsLookup lookup, TimeSpan now)
    {
        List<SetElement> added = [];
        foreach ((string name, TimeSpan timeToLive) in lookup.Aliases)
        {
            UInt128 digest = DigestOf(pattern, name);
            uint end = uint.CreateSaturating((now + timeToLive + s_grace).TotalSeconds);
            if (_ends.Count < CountMax && !Has(pattern, name, now))
            {
                added.Add(ElementOf(digest | end));
            }

            Add(digest, end);
        }

        return added;
    }

    public void Adopt(TableContents? table)
    {
        foreach (UInt128 element in Read(table))
        {
            Add(DigestIn(element), uint.CreateTruncating(element));
        }
    }

    /// <param name="present">Null for a new table.</param>
    public void Write(TableName table, TableContents? present, TimeSpan now, NftablesBatch batch)
    {
        UInt128[] wanted = [.. _ends.Where(one => one.Value > now.TotalSeconds).Select(one => one.Key | one.Value)];
        batch.DeleteElements(table, Set, Read(present).Except(wanted).Select(ElementOf));
        batch.AddElements(table, Set, wanted.Except(Read(present)).Select(ElementOf));
    }

    private static UInt128 DigestIn(UInt128 element) => element & ~(UInt128)uint.MaxValue;

    private static UInt128 DigestOf(string pattern, string name) =>
        DigestIn(BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.ASCII.GetBytes($"{pattern} {name}"))));

    private static IEnumerable<UInt128> Read(TableContents? table) =>
        from address in (table?.ElementsOf(Set) ?? []).Select(AddressText.Address)
        where address?.AddressFamily == AddressFamily.InterNetworkV6
        select BinaryPrimitives.ReadUInt128BigEndian(address!.GetAddressBytes());

    private static SetElement ElementOf(UInt128 number)
    {
        byte[] key = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(key, number);
        return new(key, []);
    }

    private void Add(UInt128 digest, uint end)
    {
        if (_ends.Count >= CountMax && !_ends.ContainsKey(digest))
        {
            _ends.Remove(_ends.MinBy(one => one.Value).Key);
        }

        _ends[digest] = Math.Max(end, _ends.GetValueOrDefault(digest));
    }
}
