using System.Security.Cryptography;
using System.Text;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// The sets of a link's table that hold the addresses of its list's domain names. Their elements have no timeout, so
/// nothing closes while the daemon is down.
/// </summary>
internal static class NameSets
{
    private static readonly (string Ip, string Type)[] s_families = [("ip", "ipv4_addr"), ("ip6", "ipv6_addr")];

    public static string Declarations(FilteredLink link) => LearnedAliases.Declaration + string.Concat(
        from pattern in PatternsOf(link)
        from family in s_families
        select $"set {SetOf(pattern, family.Ip)} {{\ntype {family.Type}\ncounter\n}}\n");

    public static string Lookups(FilteredLink link, string verdict) => string.Concat(
        from rule in link.Named
        from family in s_families
        let ports = rule.Ports is { } range ? $"{range.Protocol} dport {range.Numbers}" : ""
        select $"{ports} {family.Ip} daddr @{SetOf(rule.Name!, family.Ip)} {verdict}\n");

    /// <returns>The open addresses, each with the packets that were sent to it.</returns>
    public static Dictionary<LearnedAddress, long> Read(FilteredLink link, TableContents? table) => new(
        from pattern in PatternsOf(link)
        from family in s_families
        let set = SetOf(pattern, family.Ip)
        from element in table?.ElementsOf(set) ?? []
        let address = AddressText.Address(element)
        where address is not null
        select KeyValuePair.Create(new LearnedAddress(pattern, address), table!.PacketsOf(set, element)));

    /// <param name="edit">Adds elements to a transaction, or deletes them in it.</param>
    public static void Edit(
        FilteredLink link, IEnumerable<LearnedAddress> some, Action<TableName, string, IEnumerable<SetElement>> edit)
    {
        TableName table = TableName.Parse($"{LinkRules.TablePrefix}{link.Link.Index}");
        HashSet<string> patterns = [.. PatternsOf(link)];
        IEnumerable<IGrouping<string, SetElement>> sets =
            from one in some
            where patterns.Contains(one.Pattern)
            let ip = one.Address.AddressFamily == AddressFamily.InterNetwork ? "ip" : "ip6"
            group new SetElement(one.Address.GetAddressBytes(), []) by SetOf(one.Pattern, ip);
        foreach (IGrouping<string, SetElement> set in sets)
        {
            edit(table, set.Key, set);
        }
    }

    public static IEnumerable<string> PatternsOf(FilteredLink link) => link.Named.Select(one => one.Name!).Distinct();

    /// <summary>The next daemon finds a pattern's set by this name, however the list has changed.</summary>
    private static string SetOf(string pattern, string ip) =>
        $"{ip}_name_{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(pattern)).AsSpan(0, 8))}";
}
