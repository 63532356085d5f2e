using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Tests.Policy;

public sealed class AllowLabelTests
{
    [Theory]
    [InlineData("from:web:5432", "write 'from:web tcp/5432'")]
    [InlineData("web:53/udp", "write 'from:web udp/53'")]
    [InlineData("from:web@home 80", "write 'from:web tcp/80'")]
    [InlineData("10.1.0.0/24 80", "write 'from:10.1.0.0/24 tcp/80'")]
    [InlineData("from:[fd00::1]:53/udp", "write 'from:fd00::1 udp/53'")]
    [InlineData("from:0.0.0.0", "write it like 'from:198.51.100.0/24")]
    [InlineData("from:internet", "'internet' into meshnet.egress")]
    [InlineData("api.example.com tcp/443", "'api.example.com tcp/443' into meshnet.egress")]
    [InlineData("none", "leave the label empty")]
    public void An_entry_in_the_form_of_an_egress_list_is_reported_with_its_spelling(string entry, string advice) =>
        Assert.Contains(advice, AllowLabel.Read(entry).Problem, StringComparison.Ordinal);

    [Theory]
    [InlineData("", "")]
    [InlineData("from:web", "from:web")]
    [InlineData("from:Web tcp/5432", "from:web tcp/5432")]
    [InlineData("FROM:web 80/TCP", "from:web tcp/80")]
    [InlineData(" from:web  tcp/5432\tudp/53 ,from:backup,", "from:web tcp/5432; from:web udp/53; from:backup")]
    [InlineData("tcp/80, 443/tcp, 8080", "from:* tcp/80; from:* tcp/443; from:* tcp/8080")]
    [InlineData("from:* sctp/7", "from:* sctp/7")]
    [InlineData("from:*", "from:*")]
    [InlineData("from:web udp/100-199 21-22, 5-9/UDP", "from:web udp/100-199; from:web tcp/21-22; from:web udp/5-9")]
    [InlineData("from:web tcp/80,443", "from:web tcp/80; from:web tcp/443")]
    [InlineData("from:web udp/53,123, from:* 80", "from:web udp/53; from:web udp/123; from:* tcp/80")]
    [InlineData("53/udp, 80, from:web", "from:* udp/53; from:* tcp/80; from:web")]
    public void Entries_say_who_may_come_and_to_which_port(string text, string rules)
    {
        (ImmutableArray<AllowRule> read, string? problem) = AllowLabel.Read(text);
        Assert.Equal((rules, null), (string.Join("; ", read), problem));
    }

    [Theory]
    [InlineData("web", "'web'")]
    [InlineData("tcp/443", "'tcp/443'")]
    [InlineData("from:", "'from:'")]
    [InlineData("from:web tcp", "'from:web tcp'")]
    [InlineData("from:web tcp/0", "'from:web tcp/0'")]
    [InlineData("from:web tcp/65536", "'from:web tcp/65536'")]
    [InlineData("from:web icmp/8", "'from:web icmp/8'")]
    [InlineData("from:web 8010-8000", "'from:web 8010-8000'")]
    [InlineData("tcp/80 from:web", "'tcp/80 from:web'")]
    public void What_cannot_be_read_lets_nobody_in_and_is_told(string text, string quoted)
    {
        (ImmutableArray<AllowRule> read, string? problem) = AllowLabel.Read($"from:shop, {text}");
        Assert.Equal([new AllowRule("shop", "", 0)], read.AsEnumerable());
        Assert.Contains($"has the invalid entry {quoted}, which allows nothing", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Rules_beyond_the_limit_are_left_out_and_told()
    {
        (ImmutableArray<AllowRule> read, string? problem) = AllowLabel.Read(string.Join(',', Enumerable.Range(1, 65).Select(port => $"tcp/{port}")));
        Assert.Equal((64, 64), (read.Length, read[^1].Port));
        Assert.Contains("has 65 rules, and only the first 64 apply", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(66_000, 1)]
    [InlineData(60_000, 30)]
    [InlineData(AllowLabel.EntryBytesMax - 12, 100)]
    public void However_long_the_label_its_rules_fit_a_record_so_that_the_container_is_closed(int nameLength, int entries)
    {
        string label = string.Join(',', Enumerable.Repeat($"from:{new string('b', nameLength)} tcp/80", entries).Prepend("from:web"));

        (ImmutableArray<AllowRule> rules, string? problem) = AllowLabel.Read(label);

        Assert.Equal(new AllowRule("web", "", 0), rules[0]);
        Assert.InRange(problem!.Length, 1, 200);
        Assert.Null(TextLimits.Check(new DescribeEndpoint(default, "db", "", [], EndpointHealth.None) { Allow = rules }));
    }
}
