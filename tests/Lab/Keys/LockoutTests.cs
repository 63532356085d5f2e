using System.Text.Json.Nodes;
using MeshNet.Lab.Tests.Compatibility;

namespace MeshNet.Lab.Tests;

/// <summary>A host is stolen with its state directory, and removed.</summary>
[Trait("Category", "Lab")]
public sealed class LockoutTests : IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private DockerLab _lab = null!;

    private LabHost First => _lab.Hosts[0];

    private LabHost Second => _lab.Hosts[1];

    private LabHost Stolen => _lab.Hosts[2];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public Task Nothing_on_its_disk_gets_it_back_on_a_lan() => StealAndReturn();

    [LongFact]
    public Task Nothing_on_its_disk_gets_it_back_behind_nat() => StealAndReturn("--public", "--site", "home=3");

    [LongFact]
    public async Task Force_cuts_its_containers_off_from_a_host_that_has_restarted_alone()
    {
        await Up();
        await Says(First, "3 voters", "node", "ls");
        await Shell(First, "docker network create -d meshnet --ipam-driver meshnet --subnet 10.71.0.0/24 yard; docker run -d --name db --network yard lab sleep 1000");
        await Eventually.Prints("the network arrives", () => Stolen.Docker("network", "inspect", "yard"), _ => true, Timeout);
        await Stolen.RunIdle("thief", "--network", "yard");
        string ping = $"docker exec thief ping -c 1 -W 1 {await First.AddressOf("db", "yard")}";
        await Eventually.Prints("the containers talk", () => Stolen.Exec("sh", "-c", ping), _ => true, Timeout);
        await Task.WhenAll(new[] { Second, Stolen }.Select(async host => (await _lab.Script("stop", [$"{host.Number}", "meshnet", "KILL"])).Output));
        await Stop(First);
        _ = (await _lab.Script("start", [$"{First.Number}", "meshnet"])).Output;

        Assert.Contains("is locked out", (await First.MeshNet("node", "rm", Stolen.Name, "--force")).Output, StringComparison.Ordinal);

        await Eventually.Prints("the ping is lost", () => Stolen.Exec("sh", "-c", $"! {ping}"), _ => true, TimeSpan.FromSeconds(10));
        await Says(First, $"{Stolen.Name} is locked out, and will be removed", "status");
        _ = (await _lab.Script("start", [$"{Second.Number}", "meshnet"])).Output;
        await Says(Second, $"{Stolen.Name} (", "node", "ls");
        await Says(Second, "2 voters", "node", "ls");
    }

    [LongFact]
    public async Task A_shared_secret_survives_the_removal_is_reported_and_is_replaced_without_a_restart()
    {
        await Up();
        string secret = (await First.MeshNet("token", "generate")).Output;
        foreach (LabHost host in _lab.Hosts)
        {
            await Shell(host, $"umask 077; echo {secret} >/etc/meshnet/secret");
            await Shell(host, $"echo 'meshnet.bootstrap {{ seeds = [\"{First.Address}\"], secret-file = /etc/meshnet/secret }}' >>/etc/meshnet/meshnet.conf");
            await Blank(host);
        }

        await Says(First, "3 voters", "node", "ls");
        await Says(First, "\"Kind\": \"secret\"", "node", "ls", "--json");
        await RemoveStolen();
        await Says(Second, "[removed-host-has-secret]", "status");
        await Blank(Stolen);
        await Says(First, "3 voters", "node", "ls");

        await RemoveStolen();
        (await First.MeshNet("token", "replace-secret")).Complains("meshnet token generate");
        await Shell(First, "meshnet token generate >/etc/meshnet/secret; meshnet token replace-secret");
        await Says(Second, "[bootstrap-secret-outdated]", "status");
        Assert.DoesNotContain("removed-host-has-secret", await Second.Status(), StringComparison.Ordinal);
        await Blank(Stolen);
        await Says(Stolen, "waits for the seeds", "status");
        await Shell(Stolen, $"echo {await Shell(First, "cat /etc/meshnet/secret")} >/etc/meshnet/secret");
        await Says(First, "3 voters", "node", "ls");
    }

    private static async Task<string> Shell(LabHost host, string script) => (await host.Exec("sh", "-ec", script)).Output;

    private static async Task Says(LabHost host, string words, params string[] command) => await Eventually.Becomes(
        $"{host.Name} says '{words}'", () => host.MeshNet(command), printed => printed.Stdout.Contains(words, StringComparison.Ordinal), Timeout);

    private async Task StealAndReturn(params string[] options)
    {
        await Up(options);
        _ = (await First.CreateNetwork("secret", "-o", "encrypted")).Output;
        await Eventually.Becomes("the network is there", Second.Networks, networks => networks.Contains("secret"));
        await First.RunIdle("db", "--network", "secret");
        await Second.RunIdle("web", "--network", "secret");
        await Eventually.Prints("the containers talk", () => Second.In("web", "ping", "-c", "1", "-W", "1", "db"), _ => true, Timeout);
        await Says(First, "3 voters", "node", "ls");
        string[] loot = [(await Stolen.MeshNet("token")).Output.Split(' ')[1], (await Stolen.MeshNet("token", "--legacy")).Output.Split(' ')[1]];
        string invitation = (await First.MeshNet("token", "create")).Output;
        await Says(Second, $"token of {Stolen.Name}", "token", "ls");

        await using (PingStream ping = await PingStream.Start(Second, "web", await First.AddressOf("db", "secret")))
        {
            await RemoveStolen(assertsOff: false);
            await Eventually.Becomes("the old key is retired", () => Task.FromResult(Second.Log), log => log.Contains("old key is retired", StringComparison.Ordinal), Timeout);
            await ping.LostNothing("a removal");
        }

        // It boots from its own disk, hears of its removal under the retired key, and withdraws.
        _ = (await _lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;
        await Says(Stolen, "was removed from the mesh", "status");
        await Says(Stolen, "this host is removed, so it cannot tell which hosts are running", "node", "ls");
        await Eventually.Prints("its addresses pass on", () => First.MeshNet("node", "ls"), text => !text.Contains("withdrawal", StringComparison.Ordinal), Timeout);
        (await Stolen.MeshNet("token")).Complains("was removed");
        await Blank(Stolen);
        (await Stolen.Join(loot[0])).Complains("was revoked");
        (await Stolen.Join(loot[1])).Complains("token");

        await Shell(Stolen, invitation + "\nmeshnet leave");
        _ = (await Stolen.Join()).Output;
        Assert.Equal(_lab.Token, (await First.MeshNet("token")).Output.Split(' ')[1]);
        JsonNode row = JsonNode.Parse((await Stolen.MeshNet("node", "ls", "--json")).Output)!.AsArray().Single(host => (bool)host!["Self"]!)!;
        Assert.Equal(("token", First.Name), ($"{row["AdmittedWith"]!["Kind"]}", $"{row["AdmittedWith"]!["Issuer"]}"));
        string joined = $"joined the mesh with token {row["AdmittedWith"]!["Id"]} of {First.Name}";
        await Eventually.Prints(
            "the join's event names the token", () => Stolen.Exec("sh", "-c", "timeout 3 meshnet events --since 1h || true"),
            events => events.Contains(joined, StringComparison.Ordinal), Timeout);
    }

    private Task Up(params string[] options) => (_lab = DockerLab.Another(hosts: 3, options)).InitializeAsync();

    private async Task Stop(LabHost host)
    {
        CommandResult stopped = await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon]);
        Assert.True(stopped.Ok || stopped.Stderr.Contains("is not running", StringComparison.Ordinal), stopped.Stderr);
    }

    private async Task RemoveStolen(bool assertsOff = true)
    {
        await Stop(Stolen);
        await Eventually.Prints("it is removed", () => First.MeshNet("node", "rm", Stolen.Name, assertsOff ? "--assert-off" : "--force"), _ => true, Timeout);
    }

    private async Task Blank(LabHost host)
    {
        await Stop(host);
        await Shell(host, "rm -rf /var/lib/meshnet/*");
        await Release.Start(_lab, host, isRelease: false);
    }
}
