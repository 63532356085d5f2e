using System.Threading.Channels;
using MeshNet.Actors.Dns;
using MeshNet.Dns;
using MeshNet.Linux.Dns;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Tests.Dns;

/// <summary>Containers that change their own firewall or resolv.conf.</summary>
public sealed class SandboxCheckTests : IDisposable
{
    private readonly TestSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [PrivilegedTheory]
    [InlineData("flush ruleset", true, true)]
    [InlineData("delete table ip meshnet", true, false)]
    [InlineData("flush chain ip meshnet queries", true, false)]
    [InlineData("flush chain ip meshnet foreign", true, false)]
    [InlineData("flush chain ip meshnet-services forwarded", false, true)]
    [InlineData("delete table ip meshnet-services", false, true)]
    [InlineData("flush table ip meshnet-services", false, true)]
    public async Task Removed_rules_are_reported_and_restored(string removal, bool lacksDns, bool lacksVirtualIps)
    {
        await using NameServers servers = Servers();
        NameTable table = TestTables.Demo(virtualIp: "10.50.0.200");
        INameServer server = await Serve(servers, table);
        Assert.True((await server.ApplyAsync(table.VirtualIps)).VirtualIps.IsUnchanged);
        Channel<string> drifted = Channel.CreateUnbounded<string>();
        servers.WatchRules(path => drifted.Writer.TryWrite(path));

        Assert.Equal("", _sandbox.Execute("nft", removal).Error);

        while (lacksDns || lacksVirtualIps)
        {
            Assert.Equal(_sandbox.Path, await drifted.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30)));
            SandboxRepairs repairs = await server.ApplyAsync(table.VirtualIps);
            (lacksDns, lacksVirtualIps) = (lacksDns && repairs.Dns.Count == 0, lacksVirtualIps && repairs.VirtualIps.Count == 0);
        }

        Assert.True(Eventually.Holds(() => _sandbox.Dig("web") is ["10.50.0.200"]));
        Assert.True(Eventually.Holds(() => VirtualIpRules.Read(_sandbox.Namespace) is [{ Address: 0x0A3200C8, Containers: [0x0A320005] }]));
        Assert.True(Eventually.Holds(IsHealthyAfterRepair));

        // On a busy machine a late probe counts as drift again, which the DNS actor would repair.
        bool IsHealthyAfterRepair() =>
            server.ApplyAsync(table.VirtualIps).Wait(TimeSpan.FromSeconds(30)) && server.Error is null;
    }

    [PrivilegedTheory]
    [InlineData("output")]
    [InlineData("input")]
    public async Task A_firewall_that_drops_queries_is_an_error_while_it_does(string hook)
    {
        await using NameServers servers = Servers();
        INameServer server = await Serve(servers, TestTables.Demo());

        Assert.Equal("", _sandbox.Execute("nft", $"add table inet own; add chain inet own everything {{ type filter hook {hook} priority 0; policy drop; }}").Error);
        Assert.True(Eventually.Holds(() => server.Error?.Contains("firewall", StringComparison.Ordinal) == true));

        Assert.Equal("", _sandbox.Execute("nft", "delete table inet own").Error);
        await server.ApplyAsync([]);
        Assert.True(Eventually.Holds(() => server.Error is null));
    }

    [PrivilegedFact]
    public async Task A_resolv_conf_that_no_longer_leads_to_us_is_noticed()
    {
        string file = Path.GetTempFileName();
        try
        {
            await using NameServers servers = Servers();
            INameServer server = await Serve(servers, TestTables.Demo(container: new() { ResolverFile = file }));
            await File.WriteAllTextAsync(file, "nameserver 192.0.2.1\nnameserver 127.0.0.11\n");
            Assert.True(Eventually.Holds(() => $"{server.Bypass}" == "192.0.2.1"));
            await File.WriteAllTextAsync(file, "nameserver 127.0.0.11\nnameserver 192.0.2.1\n");
            Assert.True(Eventually.Holds(() => server.Bypass is null));
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static NameServers Servers() => new(new NameServerSettings { AliveInterval = TimeSpan.FromMilliseconds(50) });

    private Task<INameServer> Serve(NameServers servers, NameTable table) => servers.StartAsync(new(_sandbox.Path, EngineResolver: true, ResolverFile: null), table, default);
}
