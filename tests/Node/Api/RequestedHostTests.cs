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
}
