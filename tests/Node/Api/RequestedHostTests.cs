using System.Text;
using MeshNet.Daemon.Api;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.Api;

/// <summary>Over the loopback nobody reads this API under a name of their own.</summary>
public sealed class RequestedHostTests
{
    [Theory]
    [InlineData("localhost", HttpStatusCode.OK)]
    [InlineData("127.0.0.1:7946", HttpStatusCode.OK)]
    [InlineData("[::1]:7946", HttpStatusCode.OK)]
    [InlineData("rebound.example", HttpStatusCode.MisdirectedRequest)]
    [InlineData("localhost.example:80", HttpStatusCode.MisdirectedRequest)]
    public async Task A_request_is_answered_if_it_asks_for_this_host(string host, HttpStatusCode expected)
    {
        await using Served served = await Served.StartAsync();
        using HttpRequestMessage request = new(HttpMethod.Get, "/meshnet/status") { Headers = { Host = host } };

        using HttpResponseMessage response = await served.Connect().SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public Task A_scrape_by_the_hosts_own_name_is_answered() => A_request_is_answered_if_it_asks_for_this_host($"{System.Net.Dns.GetHostName()}:7946", HttpStatusCode.OK);

    [Theory]
    [InlineData("WEB1", true)]
    [InlineData("web1.corp.example.", true)]
    [InlineData("ip6-localhost", true)]
    [InlineData("web1.rebound.example", false)]
    [InlineData("db.corp.example", false)]
    [InlineData("old", false)]
    public void Names_that_the_hosts_file_gives_to_the_loopback_are_this_host(string host, bool expected) => Assert.Equal(
        expected, RequestedHost.IsThisHost(host, "web1", ["127.0.1.1\tweb1.corp.example # old", "", "::1 ip6-localhost", "192.0.2.7 db.corp.example"]));
}

public sealed class RequestedHostFuzzTests
{
    [Fact]
    public void No_hosts_file_breaks_the_check()
    {
        foreach (Random random in Fuzz.Rounds())
        {
            Fuzz.Feed(
                Fuzz.Damage(random, "127.0.1.1\tweb1 # own\n::1 localhost\n"u8),
                input => Assert.False(RequestedHost.IsThisHost("rebound.example", "web1", Encoding.UTF8.GetString(input).Split('\n'))));
        }
    }
}
