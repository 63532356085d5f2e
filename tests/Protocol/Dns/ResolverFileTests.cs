using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Tests.Dns;

public sealed class ResolverFileTests
{
    private const string Original = "# Generated\nnameserver 192.0.2.1\nnameserver\t2001:db8::1\nsearch example.org\noptions edns0\n";

    private static readonly IPAddress Server = IPAddress.Parse("127.0.0.11");

    [Fact]
    public void Name_servers_are_read_in_their_order()
    {
        Assert.Equal(
            "192.0.2.1 2001:db8::1",
            string.Join(' ', ResolverFile.NameServers(Original + "nameserver\nnameserver nonsense\n#nameserver 192.0.2.9\n")));
        Assert.Empty(ResolverFile.NameServers(""));
    }

    [Fact]
    public void A_redirected_file_names_the_server_first_and_keeps_ipv4_servers_by_proxy_search_list_and_options()
    {
        string redirected = ResolverFile.Redirect(Original, Server);

        Assert.Equal("127.0.0.11 240.0.0.11", string.Join(' ', ResolverFile.NameServers(redirected)));
        Assert.Equal(new(IPAddress.Parse("240.0.0.11"), IPAddress.Parse("192.0.2.1")), Assert.Single(ResolverFile.Fallbacks(ResolverFile.NameServers(Original))));
        string[] lines = redirected.Split('\n');
        Assert.Contains("search example.org", lines);
        Assert.Contains("options edns0", lines);
        Assert.Contains("options ndots:0", lines);
    }

    [Fact]
    public void A_number_of_dots_that_the_user_set_stays()
    {
        string redirected = ResolverFile.Redirect("nameserver 192.0.2.1\noptions edns0 ndots:2\n", Server);

        Assert.DoesNotContain("ndots:0", redirected, StringComparison.Ordinal);
    }

    [Fact]
    public void Fallbacks_are_appended_once_and_only_to_a_file_that_lists_the_server_alone()
    {
        const string Dockers = "nameserver 127.0.0.11\noptions ndots:0\n";
        ImmutableArray<DnsFallback> fallbacks = ResolverFile.Fallbacks([IPAddress.Parse("192.0.2.1")]);
        string once = ResolverFile.Append(Dockers, Server, fallbacks);

        Assert.Equal("127.0.0.11 240.0.0.11", string.Join(' ', ResolverFile.NameServers(once)));
        Assert.Equal(once, ResolverFile.Append(once, Server, fallbacks));
        Assert.Equal(Dockers, ResolverFile.Append(once, Server, []));
        Assert.Equal(Dockers + Original, ResolverFile.Append(once + Original, Server, fallbacks));
    }

    [Theory]
    [InlineData(Original)]
    [InlineData("")]
    [InlineData("search example.org\n")]
    public void Redirecting_twice_is_redirecting_once_and_can_be_undone(string text)
    {
        string once = ResolverFile.Redirect(text, Server);

        Assert.Equal(once, ResolverFile.Redirect(once, Server));
        Assert.Equal(text, ResolverFile.Restore(once));
    }

    [Fact]
    public void The_last_search_line_counts() => Assert.Equal<string>(
        ["lan", "example.org"], ResolverFile.SearchDomains("domain old\nsearch LAN example.org.\n# search no\n"));

    [Fact]
    public void A_file_that_was_not_redirected_is_not_changed_by_restoring()
    {
        Assert.Equal(Original, ResolverFile.Restore(Original));
        Assert.Equal("no end of line", ResolverFile.Restore("no end of line"));
    }
}
