using System.Net.Sockets;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Tests.Nftables;

/// <summary>Our netlink reader and writer, with the nft program as the reference.</summary>
public sealed class NftablesTableTests
{
    internal const string Name = "inet t";

    internal const string Body = """
        set ports { type ifname; }
        set subnets { type ipv4_addr; flags interval; }
        set flows { typeof iifname . th dport; flags dynamic,timeout; timeout 1m; counter; }
        chain input {
            type filter hook input priority 0; policy accept;
            iifname @ports tcp dport { 22, 80 } counter accept
            meta mark & 1 == 1 meta mark set numgen random mod 2 map { 0 : 1, 1 : 2 }
            ip daddr @subnets counter name hits
        }

        """;

    internal static Dictionary<string, ImmutableSortedSet<string>> Wanted =>
        new() { ["ports"] = ["eth0"], ["subnets"] = ["127.0.0.0/24"] };

    [PrivilegedFact]
    public void A_listing_is_reused_only_until_a_transaction_and_only_in_its_namespace()
    {
        const string Static = "set s { type inet_service; }\n";
        using TestNamespace first = new("nft");
        using TestNamespace second = new("nft");
        first.Execute("nft", $"table {Name} {{ set s {{ type inet_service; elements = {{ 1 }}; }}; }}");
        second.Execute("nft", $"table {Name} {{ set s {{ type inet_service; elements = {{ 2 }}; }}; }}");

        Assert.Equal(["1"], Read(first).ElementsOf("s"));
        Assert.Equal(["2"], Read(second).ElementsOf("s"));
        bool hasCookies = NftablesQueries.Version(first.Namespace).Namespace is not null;
        Assert.Equal(hasCookies, ReferenceEquals(Read(first), Read(first)));

        first.Execute("nft", $"add element {Name} s {{ 3 }}");
        Assert.Equal(["1", "3"], Read(first).ElementsOf("s"));

        static TableContents Read(TestNamespace host) =>
            new NftablesTable(Name, [], Static, host.Namespace).Read(["s"])!;
    }

    [PrivilegedFact]
    public void A_remembered_absence_ends_when_the_table_is_made()
    {
        using TestNamespace host = new("nft");
        NftablesTable table = new(Name, ["hits"], Body, host.Namespace);
        Assert.Null(table.Read(sets: []));

        host.Execute("nft", $"add table {Name}");
        Assert.NotNull(table.Read(sets: []));
    }

    [PrivilegedFact]
    public void A_change_without_a_listing_is_refused_whole_unless_the_table_is_as_it_was_written()
    {
        using TestNamespace host = new("nft");
        NftablesTable table = new(Name, ["hits"], Body, host.Namespace);
        Dictionary<string, ImmutableSortedSet<string>> first = Only("ports", ["eth0", "eth1"]);
        Dictionary<string, ImmutableSortedSet<string>> second = Only("ports", ["eth1", "eth2"]);
        Assert.False(table.TryChange(first, first));
        Assert.False(table.TryChange(first, second));

        table.Ensure(first);
        Assert.True(table.TryChange(first, first));
        Assert.True(table.TryChange(first, second));
        Assert.Equal(["eth1", "eth2"], table.Read()!.ElementsOf("ports"));

        Assert.False(table.TryChange(first, Only("ports", ["eth3"])));
        Assert.Equal(["eth1", "eth2"], table.Read()!.ElementsOf("ports"));
    }

    /// <summary>With a wrong count, reading one container's table dumps the chains of all, or misses one.</summary>
    [PrivilegedFact]
    public void A_netdev_tables_chains_are_counted_without_its_anonymous_sets()
    {
        using TestNamespace host = new("nft");
        host.Execute("nft", "table netdev t { chain used { tcp dport { 1, 9 } accept; }; chain empty { }; }");
        using NftablesSocket socket = new(host.Namespace);

        TableListing listing = TableListing.Read(socket, TableName.Parse("netdev t"), (_, _) => true)!;

        Assert.Equal(2, listing.Chains.Count);
    }

    [PrivilegedTheory]
    [InlineData("set s { type ipv6_addr; }", "fd00::1", "fe80::2")]
    [InlineData("set s { type ifname . ether_addr; }", "a . 02:00:00:00:00:01", "fifteen-letters . 0a:00:00:00:00:ff")]
    [InlineData("set s { type inet_proto . inet_service; }", "tcp . 80", "253 . 65535")]
    [InlineData("map s { type inet_service : ipv4_addr; }", "1 : 10.0.0.1", "40000 : 10.0.0.2")]
    [InlineData("map s { type mark : ether_addr; }", "1 : 02:00:00:00:00:01", "70000 : 02:00:00:00:00:02")]
    [InlineData("set s { type ipv4_addr; flags interval; }", "10.0.1.0/24", "10.0.2.0/32")]
    [InlineData("set s { type ipv4_addr; flags interval; }", "0.0.0.0/8", "255.0.0.0/8")]
    [InlineData("set s { type ipv6_addr; flags interval; }", "fd00::/64", "fd00:0:0:1::/64")]
    public void Elements_are_read_and_written_as_nft_does(string set, string first, string second)
    {
        using TestNamespace host = new("nft");
        host.Execute("nft", $"table {Name} {{ {set}; }}; add element {Name} s {{ {first}, {second} }}");
        string reference = host.Execute("nft", "list ruleset");
        NftablesTable table = new(Name, [], set + "\n", host.Namespace);

        Assert.Null(Ensure(first, second));
        Assert.Equal($"changed 1 element of table {Name}", Ensure(second));
        Assert.Equal([second], table.Read()!.ElementsOf("s"));
        Ensure();
        Ensure(first, second);
        Assert.Equal(reference, host.Execute("nft", "list ruleset"));

        string? Ensure(params string[] elements) => table.Ensure(Only("s", elements));
    }

    [PrivilegedTheory]
    [InlineData("add table inet t { flags dormant; }")]
    [InlineData("add chain inet t input { policy drop; }")]
    [InlineData("add chain inet t empty")]
    [InlineData("insert rule inet t input drop")]
    [InlineData("flush chain inet t input")]
    [InlineData("add quota inet t q { 1 mbytes }")]
    [InlineData("add map inet t m { type ct_state : verdict; elements = { new : drop }; }")]
    [InlineData("add element inet t ports { \"a . b\" }")]
    [InlineData("add element inet t ports { * }")]
    [InlineData("add element inet t subnets { 10.0.0.1-10.0.0.6 }")]
    [InlineData("delete table inet t; table inet t { set subnets { type mark; elements = { 1 }; }; }")]
    public void What_somebody_else_puts_into_our_table_is_removed(string command)
    {
        using TestNamespace host = new("nft");
        NftablesTable table = new(Name, ["hits"], Body, host.Namespace);
        table.Ensure(Wanted);
        string before = host.Execute("nft", "list ruleset");
        host.Execute("nft", command);

        Assert.Equal($"restored table {Name}", table.Ensure(Wanted, (_, _) => true));
        Assert.Equal(before, host.Execute("nft", "list ruleset"));
        Assert.Null(table.Ensure(Wanted));
    }

    [PrivilegedFact]
    public void A_table_that_libnftables_wrote_itself_is_taken_over_with_its_state()
    {
        using TestNamespace host = new("nft");
        host.Execute("nft", $"table {Name} {{\ncounter hits {{ packets 7 bytes 700 }}\n{Body}}}");
        host.Execute("nft", $"add element {Name} flows {{ eth0 . 53 counter packets 3 bytes 300 }}");
        NftablesTable table = new(Name, ["hits"], Body, host.Namespace);

        Assert.Null(table.Ensure());
        Assert.Equal((7, 700), table.Read()!.Counters["hits"]);
        Assert.Equal(["eth0 . 53"], table.Read()!.ElementsOf("flows"));
        Assert.Empty(table.Read(sets: [])!.ElementsOf("flows"));
    }

    [PrivilegedFact]
    public void A_prefix_matches_its_first_and_last_address_and_no_neighbour()
    {
        using TestNamespace host = new("nft");
        NftablesTable table = new(Name, ["hits"], Body, host.Namespace);
        table.Ensure(Only("subnets", ["127.0.5.0/24"]));
        using Socket socket = host.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.Bind(new IPEndPoint(IPAddress.Any, 9));
        string[] addresses = ["127.0.4.255", "127.0.5.0", "127.0.5.255", "127.0.6.0"];

        Assert.Equal([0, 1, 2, 2], addresses.Select(HitsAfterPacketTo).ToArray());

        long HitsAfterPacketTo(string address)
        {
            socket.SendTo([0], new IPEndPoint(IPAddress.Parse(address), 9));
            socket.Receive(new byte[1]);
            return table.Read()!.PacketsOf("hits");
        }
    }

    [PrivilegedTheory]
    [InlineData("subnets", "10.0.0.0/8,10.1.0.0/16", "10.1.0.0/16 overlaps")]
    [InlineData("ports", "a-name-that-is-too-long", "is not of type")]
    public void Wrong_elements_are_refused_and_change_nothing(string set, string elements, string reason)
    {
        using TestNamespace host = new("nft");
        NftablesTable table = new(Name, ["hits"], Body, host.Namespace);
        table.Ensure(Wanted);

        NftablesException refusal = Assert.Throws<NftablesException>(() => table.Ensure(Only(set, elements.Split(','))));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.Null(table.Ensure(Wanted));
    }

    [PrivilegedFact]
    public async Task A_large_table_is_written_and_read_while_another_table_keeps_changing()
    {
        using TestNamespace host = new("nft");
        string rules = string.Concat(Enumerable.Range(1, 4000).Select(port => $"tcp dport {port} accept\n"));
        NftablesTable table = new(Name, ["hits"], $"{Body}chain many {{\n{rules}}}\n", host.Namespace);
        NftablesTable bans = new("inet bans", [], "set s { type mark; }\n", host.Namespace);
        bans.Ensure();
        Dictionary<string, ImmutableSortedSet<string>> wanted =
            Only("ports", Enumerable.Range(0, 10_000).Select(number => $"p{number}"));
        table.Ensure(wanted);

        Task<string?> resync = Task.Run(() => table.Ensure(wanted));
        for (int ban = 0; ban < 100_000 && !resync.IsCompleted; ban++)
        {
            bans.Add(Only("s", [$"{ban}"]));
        }

        Assert.Null(await resync);
    }

    [PrivilegedFact]
    public void A_table_that_somebody_filled_beyond_the_limit_is_replaced()
    {
        using TestNamespace host = new("nft");
        string rule = string.Concat(Enumerable.Repeat("ct mark set 1 ", 40)) + "\n";
        string junk = $"table {Name} {{\nchain junk {{\n{string.Concat(Enumerable.Repeat(rule, 400))}}}\n}}";
        for (int part = 0; part < 15; part++)
        {
            NftablesRunner.Run(junk, host.Namespace);
        }

        NftablesException refusal = Assert.Throws<NftablesException>(() => NftablesRule.List(Name, host.Namespace));
        Assert.EndsWith("larger than 16 MB", refusal.Message, StringComparison.Ordinal);
        Assert.Equal($"restored table {Name}", new NftablesTable(Name, ["hits"], Body, host.Namespace).Ensure());
    }

    private static Dictionary<string, ImmutableSortedSet<string>> Only(string set, IEnumerable<string> elements) =>
        new() { [set] = NftablesTable.Elements(elements) };
}
