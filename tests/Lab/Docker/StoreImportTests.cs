namespace MeshNet.Lab.Tests;

/// <summary>
/// As <see cref="ImportTests"/>, from a network that engines share through etcd. Only Docker 20.10 can do that, after a start with other settings: a lab
/// of its own.
/// </summary>
[Trait("Category", "Lab")]
public sealed class StoreImportTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(2, "--engine", "20.10");

    private LabHost Node1 => _lab.Hosts[0];

    private LabHost Node2 => _lab.Hosts[1];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task Containers_move_from_an_overlay_with_etcd_to_the_mesh()
    {
        await ShareStore();
        _ = (await Node1.Docker("network", "create", "-d", "overlay", "demo")).Output;
        await Node1.RunIdle("web", "--network", "demo");
        await Node2.RunIdle("db", "--network", "demo");
        await ReachEachOther("over Docker's own network");

        await Move("kv", "demo");
        await Move("mesh", "demo-mesh");
        _ = (await Node1.Exec("pkill", "etcd")).Output;
        await ReachEachOther("without the store");
    }

    private async Task ShareStore()
    {
        string store = $"{Node1.Address}:2379";
        _ = (await Node1.Exec("sh", "-ec", $"""
            setsid etcd --enable-v2 --data-dir /tmp/etcd --listen-client-urls http://{store} --advertise-client-urls http://{store} >/tmp/etcd.log 2>&1 </dev/null &
            until curl -sf http://{store}/health; do sleep 0.1; done
            """)).Output;
        foreach (LabHost host in _lab.Hosts)
        {
            string settings = $$"""{"cluster-store": "etcd://{{store}}", "cluster-advertise": "{{host.Address}}:2376"}""";
            _ = (await host.Exec(Command.DefaultTimeout, ["sh", "-c", "cat >/etc/docker/daemon.json"], settings)).Output;
            _ = (await _lab.Script("stop", [$"{host.Number}", LabHost.DockerDaemon])).Output;
            _ = (await _lab.Script("start", [$"{host.Number}", LabHost.DockerDaemon], TimeSpan.FromMinutes(2))).Output;
        }
    }

    private async Task Move(string from, string network)
    {
        foreach (string[] how in (string[][])[["--apply"], ["--disconnect", "--apply"]])
        {
            foreach (LabHost host in _lab.Hosts)
            {
                _ = (await host.MeshNet(["import", "--from", from, network, .. how])).Output;
            }

            await ReachEachOther($"after import --from {from} {string.Join(' ', how)}");
        }

        _ = (await Node1.Docker("network", "rm", network)).Output;
    }

    private async Task ReachEachOther(string how)
    {
        await Eventually.Prints($"web reaches db {how}", () => Node1.In("web", "ping", "-c", "1", "-W", "1", "db"), _ => true);
        await Eventually.Prints($"db reaches web {how}", () => Node2.In("db", "ping", "-c", "1", "-W", "1", "web"), _ => true);
    }
}
