using System.Text;
using MeshNet.Docker.Plugin;

namespace MeshNet.Node.Tests.Plugin;

/// <summary>What Docker 20.10.24, 26.1.5 and 28.5.2 were seen to send, word for word where they differ, and what they must be answered. For Docker 29 its sources count.</summary>
public sealed class EngineContractTests
{
    private const string Network = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
    private const string Endpoint = "eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee";
    private const string Pool = """[{"AddressSpace":"meshnet-local","Gateway":"10.50.0.1/24","Pool":"10.50.0.0/24"}]""";

    private static readonly Block Subnet = new(0x0A320000, 24);

    private readonly FakePluginCalls _calls = new();

    [Theory]
    [InlineData("20.10", """{"com.docker.network.enable_ipv6":false,"com.docker.network.generic":{}}""")]
    [InlineData("26", """{"com.docker.network.enable_ipv6":false,"com.docker.network.generic":{}}""")]
    [InlineData("28", """{"com.docker.network.enable_ipv4":true,"com.docker.network.enable_ipv6":false,"com.docker.network.generic":{}}""")]
    public async Task A_network_of_every_engine_is_made(string engine, string options)
    {
        _calls.Answer(new NetworkBound(new NetworkId(7)));

        string answer = await SendAsync(
            "NetworkDriver.CreateNetwork", $$"""{"NetworkID":"{{Network}}","Options":{{options}},"IPv4Data":{{Pool}},"IPv6Data":[]}""");

        Assert.True(answer == "{}", $"Docker {engine}: {answer}");
        Assert.Equal(Subnet, Assert.IsType<BindNetwork>(Assert.Single(_calls.Asked)).Subnet);
    }

    /// <summary>29 says for whom an address is.</summary>
    [Fact]
    public async Task An_address_that_is_asked_for_with_a_name_is_given()
    {
        _calls.Answer(new AddressGranted(0x0A320009, Subnet));

        string answer = await SendAsync(
            "IpamDriver.RequestAddress", """{"PoolID":"p","Address":"","Options":{"com.docker.network.endpoint.name":"web"} }""");

        Assert.Contains("10.50.0.9/24", answer, StringComparison.Ordinal);
    }

    /// <summary>28 asks for no pool then, and sends no subnet.</summary>
    [Fact]
    public async Task A_network_without_either_family_is_refused_in_words()
    {
        string answer = await SendAsync(
            "NetworkDriver.CreateNetwork",
            $$"""
            {"NetworkID":"{{Network}}","Options":{"com.docker.network.enable_ipv4":false,"com.docker.network.enable_ipv6":false,
             "com.docker.network.generic":{} },"IPv4Data":[],"IPv6Data":[]}
            """);

        Assert.Equal(
            """{"Err":"the network would carry neither IPv4 nor IPv6: leave out --ipv4=false, or add --ipv6 """
                + """(in a Compose file, --ipv4 is enable_ipv4, --ipv6 is enable_ipv6)"}""",
            answer);
        Assert.Empty(_calls.Asked);
    }

    /// <summary>28 asks twice for each network, the others once in their life.</summary>
    [Fact]
    public async Task Address_spaces_are_the_same_however_often_they_are_asked_for()
    {
        string first = await SendAsync("IpamDriver.GetDefaultAddressSpaces", "");
        Assert.Contains("meshnet-local", first, StringComparison.Ordinal);
        Assert.Equal(first, await SendAsync("IpamDriver.GetDefaultAddressSpaces", ""));
        Assert.Empty(_calls.Asked);
    }

    /// <summary>28 sends what --dns says; the option is not for us.</summary>
    [Theory]
    [InlineData("""{"com.docker.network.endpoint.exposedports":[],"com.docker.network.portmap":[]}""")]
    [InlineData("""
        {"com.docker.network.endpoint.dnsservers":["192.0.2.53"],"com.docker.network.endpoint.exposedports":[],
         "com.docker.network.portmap":[]}
        """)]
    public async Task An_endpoint_of_every_engine_is_made(string options)
    {
        _calls.Answer(new EndpointBound(new NetworkId(7), EndpointId.Parse(Endpoint), 0x0A320009, MacAddress.Parse("02:42:00:00:00:07")));

        string answer = await SendAsync(
            "NetworkDriver.CreateEndpoint",
            $$"""
            {"NetworkID":"{{Network}}","EndpointID":"{{Endpoint}}",
             "Interface":{"Address":"10.50.0.9/24","AddressIPv6":"","MacAddress":""},"Options":{{options}} }
            """);

        Assert.Equal("""{"Interface":{"MacAddress":"02:42:00:00:00:07"}}""", answer);
    }

    private async Task<string> SendAsync(string method, string request)
    {
        PluginDispatcher dispatcher = new(new PluginHandler(_calls, (_, _) => Task.FromResult<MacAddress?>(null)), (failed, defect) => Assert.Fail($"{failed}: {defect}"));
        PluginReply reply = await dispatcher.DispatchAsync($"/{method}", Encoding.UTF8.GetBytes(request), CancellationToken.None);
        return Encoding.UTF8.GetString(reply.Body.Span);
    }
}
