using MeshNet.Dns;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Tests.Dns;

/// <summary>Names of the outside, where Docker's resolver is not there or does not ask for them.</summary>
public sealed class OutsideNamesTests : IDisposable
{
    private readonly TestSandbox _sandbox = new();
    private readonly FakeResolver _outside = new(null, "127.0.0.1", new() { ["example.org"] = "192.0.2.7" });
    private readonly FakeResolver _broken = new(null, "127.0.0.1", []) { Failure = DnsResponseCode.ServerFailure };

    public void Dispose()
    {
        _outside.Dispose();
        _broken.Dispose();
        _sandbox.Dispose();
    }

    [PrivilegedFact]
    public async Task Without_docker_s_resolver_the_outside_is_asked_from_the_host()
    {
        await using NameServers servers = await ServeAsync(engineResolver: false, TestTables.Demo());

        Assert.Equal(["10.50.0.5"], _sandbox.Dig("web"));
        Assert.Equal(["192.0.2.7"], _sandbox.Dig("example.org"));
        Assert.Equal(["192.0.2.7"], _sandbox.Dig("+tcp", "example.org"));
        Assert.Equal("NXDOMAIN 0", _sandbox.DigStatus("nowhere.example.org"));
    }

    [PrivilegedFact]
    public async Task A_server_that_fails_is_followed_by_the_next()
    {
        await using NameServers servers = await ServeAsync(engineResolver: false, TestTables.Demo());

        Assert.Equal(["192.0.2.7"], _sandbox.Dig("example.org"));

        Assert.Equal(["example.org"], _broken.Asked);
        Assert.Equal(["example.org"], _outside.Asked);
    }

    [PrivilegedFact]
    public async Task The_host_s_file_names_the_servers_where_the_settings_do_not()
    {
        string file = Path.GetTempFileName();
        try
        {
            // The file cannot name a port, so this server has a loopback address of its own.
            string address = $"127.53.{Random.Shared.Next(256)}.{Random.Shared.Next(1, 255)}";
            using FakeResolver named = new(null, address, new() { ["example.org"] = "192.0.2.8" }, port: 53);
            await File.WriteAllTextAsync(file, $"nameserver {address}\n");
            await using NameServers servers = await ServeAsync(
                engineResolver: false, TestTables.Demo(), new NameServerSettings { HostResolverFile = file });

            Assert.Equal(["192.0.2.8"], _sandbox.Dig("example.org"));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [PrivilegedFact]
    public async Task The_outside_is_asked_where_docker_s_resolver_refuses()
    {
        FakeResolver engine = _sandbox.AddEngineResolver([]);
        engine.Failure = DnsResponseCode.Refused;
        await using NameServers servers = await ServeAsync(engineResolver: true, TestTables.Demo());

        Assert.Equal(["192.0.2.7"], _sandbox.Dig("example.org"));
        Assert.Equal(["192.0.2.7"], _sandbox.Dig("+tcp", "example.org"));
        Assert.Equal(["example.org"], engine.Asked);
    }

    [PrivilegedFact]
    public async Task The_outside_is_asked_while_dockerd_is_away()
    {
        await using NameServers servers = await ServeAsync(engineResolver: true, TestTables.Demo());

        Assert.Equal(["192.0.2.7"], _sandbox.Dig("example.org"));
    }

    [PrivilegedFact]
    public async Task Docker_s_own_failure_is_passed_on_where_the_outside_fails_too()
    {
        FakeResolver engine = _sandbox.AddEngineResolver([]);
        engine.Failure = DnsResponseCode.Refused;
        await using NameServers servers = await ServeAsync(
            engineResolver: true, TestTables.Demo(), new NameServerSettings { HostResolverFile = "/nowhere" });

        Assert.Equal("REFUSED 0", _sandbox.DigStatus("example.org"));
    }

    [PrivilegedFact]
    public async Task For_a_sandbox_of_internal_networks_a_name_that_is_not_theirs_does_not_exist_and_nobody_is_asked()
    {
        FakeResolver engine = _sandbox.AddEngineResolver([]);
        await using NameServers servers = await ServeAsync(engineResolver: true, TestTables.Demo(@internal: true));

        foreach (string name in new[] { "nobody", "example.org", "nobody.demo" })
        {
            Assert.Equal("NXDOMAIN 0", _sandbox.DigStatus(name));
            Assert.Equal("NXDOMAIN 0", _sandbox.DigStatus("+tcp", name));
        }

        Assert.Equal(["10.50.0.5"], _sandbox.Dig("web"));
        Assert.Empty(engine.Asked);
        Assert.Empty(_outside.Asked);
        Assert.Empty(_broken.Asked);
        Assert.Equal(0, servers.Counts.Failed);
    }

    [PrivilegedFact]
    public async Task Beside_an_internal_network_of_docker_s_only_its_own_resolver_is_asked()
    {
        using TestSandbox other = new();
        _sandbox.Join(other, "192.0.2.1/24", "192.0.2.2/24");
        FakeResolver engine = _sandbox.AddEngineResolver(new() { ["db"] = "192.0.2.2" });
        await using NameServers servers = await ServeAsync(engineResolver: true, TestTables.Demo(@internal: true));

        Assert.Equal(["192.0.2.2"], _sandbox.Dig("db"));
        engine.Failure = DnsResponseCode.ServerFailure;
        Assert.Equal("NXDOMAIN 0", _sandbox.DigStatus("example.org"));
        Assert.Empty(_outside.Asked);
        Assert.Empty(_broken.Asked);
    }

    [PrivilegedFact]
    public async Task Beside_a_way_out_of_docker_s_the_outside_is_asked_as_elsewhere()
    {
        using TestSandbox other = new();
        _sandbox.Join(other, "192.0.2.1/24", "192.0.2.2/24");
        Assert.Equal("", _sandbox.Execute("ip", "route", "add", "default", "via", "192.0.2.2").Error);
        await using NameServers servers = await ServeAsync(engineResolver: false, TestTables.Demo(@internal: true));

        Assert.Equal(["192.0.2.7"], _sandbox.Dig("example.org"));
    }

    [PrivilegedTheory]
    [InlineData("empty")]
    [InlineData("another id")]
    [InlineData("cut short")]
    public async Task A_bad_reply_over_tcp_gives_the_next_server_or_a_failure(string kind)
    {
        using FakeResolver bad = new(null, "127.0.0.1", new() { ["example.org"] = "192.0.2.66" });
        FakeResolver engine = _sandbox.AddEngineResolver(new() { ["example.org"] = "192.0.2.66" });
        engine.Damage = bad.Damage = reply => kind switch
        {
            "empty" => [],
            "another id" => [(byte)~reply[0], .. reply[1..]],
            _ => reply[..^2],
        };
        await using NameServers servers = await ServeAsync(engineResolver: true, TestTables.Demo(), new() { Upstreams = [bad.EndPoint, _outside.EndPoint] });

        Assert.Equal(["192.0.2.7"], _sandbox.Dig("+tcp", "example.org"));
        _outside.Damage = bad.Damage;
        Assert.Equal("SERVFAIL 0", _sandbox.DigStatus("+tcp", "example.org"));
    }

    [Fact]
    public void Changes_behind_a_symlinked_host_file_are_seen()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory();
        try
        {
            (string link, string target) = ($"{directory}/resolv.conf", $"{directory}/target");
            File.CreateSymbolicLink(link, target);
            HostNameServers servers = new(new NameServerSettings { HostResolverFile = link });
            Assert.Empty(servers.Current());
            foreach (string address in (string[])["192.0.2.1", "192.0.2.2"])
            {
                File.WriteAllText(target, $"nameserver {address}\n");
                Assert.Equal($"{address}:53", Assert.Single(servers.Current()).ToString());
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private async Task<NameServers> ServeAsync(bool engineResolver, NameTable table, NameServerSettings? settings = null)
    {
        NameServers servers = new(settings ?? new NameServerSettings { Upstreams = [_broken.EndPoint, _outside.EndPoint] });
        await servers.StartAsync(new NameSandbox(_sandbox.Path, engineResolver, ResolverFile: null), table, default);
        return servers;
    }
}
