namespace MeshNet.Node.Tests.Api;

public sealed class RequestIdTests
{
    [Theory]
    [InlineData("deploy-17", "^deploy-17$")]
    [InlineData("two words", "^[0-9a-f]{12}$")]
    [InlineData(null, "^[0-9a-f]{12}$")]
    public async Task The_response_and_the_log_have_the_same_id(string? given, string expected)
    {
        await using Served served = await Served.StartAsync();
        HttpClient client = served.Connect();
        client.DefaultRequestHeaders.TryAddWithoutValidation("X-Request-Id", given);

        using HttpResponseMessage response = await client.PostAsync("/meshnet/leave", null);

        string id = Assert.Single(response.Headers.GetValues("X-Request-Id"));
        Assert.Matches(expected, id);
        Assert.Contains($"request {id}", Assert.Single(served.Failures).Request, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_host_is_asked_under_the_same_id()
    {
        await using Served served = await Served.StartAsync();
        HttpClient client = served.ConnectLocally();
        client.DefaultRequestHeaders.Add("X-Request-Id", "deploy-17");

        await client.GetStringAsync("/meshnet/hosts/docker-node1/status");

        Assert.Equal("deploy-17", HostQuestion.Decode(((FakeHosts)served.Control.Hosts).Asked!.Encode()).RequestId);
    }
}
