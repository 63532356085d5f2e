using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>Hosts that are set up by one settings file, on a lab of their own. The first two are the seeds.</summary>
[Trait("Category", "Lab")]
public sealed class BootstrapTests : IAsyncLifetime
{
    private const string Settings = """
        meshnet.advertise = "192.168.205.0/24"
        meshnet.bootstrap { seeds = [docker-node1], seed-command = "echo 192.168.205.11", secret-file = /etc/meshnet/secret, replace-former = on }
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DockerLab _lab = DockerLab.Another(hosts: 3);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Hosts_with_the_same_settings_end_in_one_mesh_which_survives_the_reimaging_of_all_seeds()
    {
        (LabHost first, LabHost second, LabHost third) = (_lab.Hosts[0], _lab.Hosts[1], _lab.Hosts[2]);
        string secret = (await first.MeshNet("token", "generate")).Output;
        await Task.WhenAll(_lab.Hosts.Select(host => Shell(host, $"umask 77; echo {secret} >/etc/meshnet/secret; echo '{Settings}' >>/etc/meshnet/meshnet.conf")));

        // Bound to one address, the founder would wait for ever if its own name also stood for its Docker bridges.
        await Shell(first, $"echo 'meshnet.listen-address = {first.Address}' >>/etc/meshnet/meshnet.conf");
        await Wipe(first, second, third);

        await Start(first, third);
        await Says(first, $"waits for the seeds {second.Address}:7947");
        await Start(second);
        string mesh = await OneMesh();
        Assert.Contains("founds the mesh", first.Log, StringComparison.Ordinal);
        _ = (await third.MeshNet("network", "create", "kept")).Output;

        // Hosts become voters about a second after they join, and a removal needs a voter that is left.
        await Eventually.Prints("three voters", () => third.MeshNet("node", "ls"), text => text.Contains("3 voters", StringComparison.Ordinal), Timeout);
        await Wipe(first, second);
        await Start(first, second);
        Assert.Equal(mesh, await OneMesh());
        await Eventually.Becomes("the network is back in the engine", first.Networks, networks => networks.Contains("kept"), Timeout);
        await Eventually.Prints("the former identities are gone", () => third.MeshNet("node", "ls"), text => !text.Contains("dead", StringComparison.Ordinal), Timeout);

        _ = (await third.MeshNet("leave")).Output;
        await Says(third, "left its mesh, so it ignores its seeds");
        await Invite(second, third);
        Assert.Equal(mesh, await OneMesh());
    }

    /// <summary>An invitation lets one host in, once; the repeated command changes nothing.</summary>
    private static async Task Invite(LabHost issuer, LabHost guest)
    {
        string once = (await issuer.MeshNet("token", "create", "--uses", "1")).Output;
        Assert.StartsWith("joined", await Shell(guest, once), StringComparison.Ordinal);
        Assert.StartsWith("already joined", await Shell(guest, once), StringComparison.Ordinal);
        _ = (await guest.MeshNet("leave")).Output;
        (await guest.Exec("sh", "-c", once)).Complains("is used up");

        JsonElement revoked = JsonElement.Parse((await issuer.MeshNet("token", "create", "--json")).Output);
        string id = revoked.GetProperty("Id").GetString()!;
        Assert.StartsWith(id, (await issuer.MeshNet("token", "ls")).Lines.Single(line => line.EndsWith("invitation", StringComparison.Ordinal)), StringComparison.Ordinal);
        _ = (await issuer.MeshNet("token", "revoke", id)).Output;
        (await guest.Exec("sh", "-c", revoked.GetProperty("Command").GetString()!)).Complains("was revoked");
        await Shell(guest, (await issuer.MeshNet("token")).Output);
    }

    private static async Task<string> Shell(LabHost host, string script) => (await host.Exec("sh", "-ec", script)).Output;

    private static Task<(CommandResult Value, TimeSpan Took)> Says(LabHost host, string problem) =>
        Eventually.Becomes($"{host.Name} says '{problem}'", () => host.MeshNet("status"), status => status.Stdout.Contains(problem, StringComparison.Ordinal), Timeout);

    private Task Wipe(params LabHost[] hosts) => Task.WhenAll(hosts.Select(async host =>
    {
        _ = (await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
        await Shell(host, "rm -rf /var/lib/meshnet/*");
    }));

    private Task<string[]> Start(params LabHost[] hosts) => Task.WhenAll(hosts.Select(async host => (await _lab.Script("start", [$"{host.Number}", LabHost.MeshNetDaemon])).Output));

    /// <returns>The mesh's id.</returns>
    private async Task<string> OneMesh()
    {
        List<string> meshes = [];
        foreach (LabHost host in _lab.Hosts)
        {
            (JsonElement status, _) = await Eventually.Becomes(
                $"{host.Name} is in a mesh of three",
                async () => JsonElement.Parse(await host.AskMesh("status")),
                seen => seen.GetProperty("State").GetString() == "ready" && seen.GetProperty("NodesAlive").GetInt32() == 3,
                Timeout);
            meshes.Add(status.GetProperty("ClusterId").GetString()!);
        }

        return Assert.Single(meshes.Distinct());
    }
}
