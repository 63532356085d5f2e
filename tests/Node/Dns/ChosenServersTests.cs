using MeshNet.Actors.Dns;
using MeshNet.Dns;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Tests.Dns;

/// <summary>The servers that the user chose for a container are final.</summary>
public sealed class ChosenServersTests : IDisposable
{
    private const string Office = "10.50.0.53";

    private static readonly ContainerDns s_withDns = new() { Servers = [IPAddress.Parse(Office)] };

    private readonly TestSandbox _sandbox = new();
    private readonly TestSandbox _other = new();
    private readonly FakeResolver _host = new(null, "127.0.0.1", new() { ["wiki.test"] = "192.0.2.66" });
    private readonly FakeResolver _office;
    private readonly string _resolverFile = Path.GetTempFileName();
    private readonly string _dockerdFile = Path.GetTempFileName();

    public ChosenServersTests()
    {
        _sandbox.Join(_other, "10.50.0.2/16", $"{Office}/16");
        _office = new(_other.Namespace, Office, new() { ["wiki.test"] = "198.51.100.7" }, port: 53);
        File.WriteAllText(_resolverFile, $"nameserver {Office}\n");
    }

    public void Dispose()
    {
        _host.Dispose();
        _office.Dispose();
        _sandbox.Dispose();
        _other.Dispose();
        File.Delete(_resolverFile);
        File.Delete(_dockerdFile);
    }

    [PrivilegedTheory]
    [InlineData("--dns")]
    [InlineData("--dns, internal")]
    [InlineData("--dns, dockerd down")]
    [InlineData("daemon.json")]
    [InlineData("mounted")]
    public async Task A_containers_own_dns_servers_are_asked_and_the_host_s_are_not(string how)
    {
        await File.WriteAllTextAsync(_dockerdFile, how == "daemon.json" ? $$"""{ "dns": ["{{Office}}"] }""" : "{}");
        NameSandbox place = how == "--dns, dockerd down"
            ? new(_sandbox.Path, EngineResolver: true, ResolverFile: null)
            : new(_sandbox.Path, EngineResolver: false, _resolverFile) { IsResolverFileForeign = how == "mounted" };
        await using NameServers servers = Servers();
        await servers.StartAsync(place, TestTables.Demo(@internal: how == "--dns, internal", container: how.StartsWith("--dns", StringComparison.Ordinal) ? s_withDns : null), default);

        foreach (string transport in (string[])["+notcp", "+tcp"])
        {
            _office.Failure = null;
            Assert.Equal(["198.51.100.7"], _sandbox.Dig(transport, "wiki.test"));
            Assert.Equal("NXDOMAIN 0", _sandbox.DigStatus(transport, "nobody.test"));
            _office.Failure = DnsResponseCode.Refused;
            Assert.Equal("REFUSED 0", _sandbox.DigStatus(transport, "wiki.test"));
        }

        Assert.Empty(_host.Asked.Concat(_host.AskedByStream));
    }

    [PrivilegedFact]
    public async Task A_query_waits_until_the_engine_has_said_which_they_are()
    {
        await using NameServers servers = Servers();
        INameServer server = await servers.StartAsync(new(_sandbox.Path, EngineResolver: false, _resolverFile), TestTables.Demo(container: ContainerDns.Pending), default);
        Task<string[]> answer = Task.Run(() => _sandbox.Dig("wiki.test"));
        Assert.True(Eventually.Holds(() => servers.Counts.Queries == 1));

        server.Publish(TestTables.Demo(container: s_withDns));

        Assert.Equal(["198.51.100.7"], await answer);
    }

    private NameServers Servers() => new(new NameServerSettings { Upstreams = [_host.EndPoint], DockerdPidFile = "/nowhere", DockerdConfigFile = _dockerdFile });
}
