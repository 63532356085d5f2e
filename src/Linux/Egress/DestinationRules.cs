using System.Buffers.Binary;
using System.Text;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// Compiles ordered routes into one lookup of the address and one of the port, however long the list is. A packet
/// that no route matches goes on after the lookup.
/// </summary>
/// <param name="verdictOf">The nftables statements for a route's packets, which must end with a verdict.</param>
/// <param name="prefix">Of the chains' names, which must differ between the lists of one table.</param>
internal sealed class DestinationRules(
    IReadOnlyList<EgressRoute> routes, EgressSite site, Func<EgressRoute, string> verdictOf, string prefix = "to")
{
    private readonly List<string> _chains = [];

    /// <summary>The chains that the lookups so far jump to.</summary>
    public string Chains =>
        string.Concat(_chains.Select((rules, index) => $"chain {prefix}_{index} {{\n{rules}}}\n"));

    /// <returns>A rule; empty if no route has an address of the family.</returns>
    public string Lookup(TransitAddresses family)
    {
        int bytes = family == TransitAddresses.V4 ? 4 : 16;
        UInt128 highest = UInt128.MaxValue >> (128 - (8 * bytes));
        SortedSet<UInt128> edges = [0];
        IEnumerable<IPNetwork> subnets = routes.Select(route => route.Rule.Subnet).OfType<IPNetwork>()
            .Concat(EgressRule.NotPublic)
            .Concat(site.Local)
            .Where(subnet => subnet.BaseAddress.AddressFamily == family.Family && subnet.PrefixLength > 0);
        foreach (IPNetwork subnet in subnets)
        {
            UInt128 first = NumberOf(subnet.BaseAddress);
            edges.Add(first);
            edges.Add(unchecked(first + (UInt128.One << ((8 * bytes) - subnet.PrefixLength))) & highest);
        }

        List<string> elements = [];
        foreach ((UInt128 first, UInt128 last) in edges.Zip(edges.Skip(1).Select(next => next - 1).Append(highest)))
        {
            IPAddress start = AddressOf(first, bytes);
            string rules = PortRules(site.RoutesTo(start, routes));
            string range = first == last ? $"{start}" : $"{start}-{AddressOf(last, bytes)}";
            if (rules.Length > 0)
            {
                elements.Add($"{range} : {VerdictFor(rules)}");
            }
        }

        return elements.Count == 0 ? "" : $"{family.Keyword} daddr vmap {{ {string.Join(", ", elements)} }}";
    }

    private static UInt128 NumberOf(IPAddress address) =>
        address.GetAddressBytes().Aggregate(UInt128.Zero, (number, next) => (number << 8) | next);

    private static IPAddress AddressOf(UInt128 number, int length)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, number);
        return new(bytes[^length..]);
    }

    /// <summary>Rules that are only a verdict need no chain, which saves each packet a jump.</summary>
    private string VerdictFor(string rules)
    {
        if (rules.TrimEnd().Split(' ') is ["accept"] or ["goto", _])
        {
            return rules.TrimEnd();
        }

        if (!_chains.Contains(rules))
        {
            _chains.Add(rules);
        }

        return $"jump {prefix}_{_chains.IndexOf(rules)}";
    }

    private string PortRules(IEnumerable<EgressRoute> candidates)
    {
        EgressRoute[] all = [.. candidates];
        StringBuilder rules = new();
        IEnumerable<(PortRange Ports, string Verdict)> ranged = all.TakeWhile(route => route.Rule.Ports is not null)
            .Select(route => (route.Rule.Ports!.Value, verdictOf(route)));
        foreach (IGrouping<string, (PortRange Ports, string Verdict)> same in ranged.GroupBy(one => one.Ports.Protocol))
        {
            SortedSet<int> edges = [.. same.SelectMany(one => new[] { one.Ports.First, one.Ports.Last + 1 })];
            IEnumerable<string> lines =
                from edge in edges.Zip(edges.Skip(1))
                let ports = new PortRange(same.Key, (ushort)edge.First, (ushort)(edge.Second - 1))
                group ports.Numbers by same.FirstOrDefault(one => one.Ports.Contains(ports)).Verdict into numbers
                where numbers.Key is not null
                select $"{same.Key} dport {{ {string.Join(", ", numbers)} }} {numbers.Key}\n";
            rules.AppendJoin("", lines);
        }

        EgressRoute? rest = Array.Find(all, route => route.Rule.Ports is null);
        return rest is null ? $"{rules}" : $"{rules}{verdictOf(rest)}\n";
    }
}
