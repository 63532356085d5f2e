using System.Text.Json.Nodes;
using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests.Edges;

/// <summary>What visitors and devices see while a service behind an edge is updated, or its host is restored.</summary>
public sealed class EdgeRestoreTests(EdgeSites sites) : EdgeTest(sites)
{
    private const int Restored = 3;

    private const string SetUp = """
        serve() { name=$1; shift; docker run -d --name $name --restart always "$@" lab sh -c "
          echo $name >/var/www/index.html; exec httpd -f -h /var/www"; }
        serve site --network wide -l meshnet.ingress=443:80@cloud
        serve db --network fixed --ip 10.70.0.200
        serve labelled --network none -l meshnet.network=wide
        docker network create --subnet 172.29.0.0/24 -o com.docker.network.bridge.name=lan lan
        serve printer --network lan --ip 172.29.0.9
        meshnet bridge export lan
        meshnet network expose fixed --ip 10.70.0.9
        """;

    /// <summary>It needs 3 s to listen, and closes its port at its stop signal.</summary>
    private const string SlowServer =
        "hostname >/var/www/index.html; sleep 3; httpd -f -h /var/www & trap 'kill \\$!; sleep 1; exit' TERM; wait";

    [LongFact]
    public async Task A_move_loses_no_request_through_an_edge()
    {
        await AddEdge();
        await Start(2, "first");
        await Serves(444, "first");

        string end = Path.Combine(Path.GetTempPath(), $"{Nat.Lab.Prefix}end");
        string visit = $"curl -sS -m 5 http://{Server.Address}:444/ 2>&1";
        Task<CommandResult> load = Nat.Lab.Outside("sh", "-c", $"until rm {end} 2>&-; do {visit}; sleep 0.05; done");
        await Move(2, "first", 3, "second");
        await Move(3, "second", 4, "third");
        await File.WriteAllTextAsync(end, "");

        string[] pages = (await load).Lines;
        Figures.Print($"{pages.Length} requests through an edge during two moves");
        Assert.Equal(["first", "second", "third"], pages.Distinct());

        async Task Move(int from, string old, int to, string next)
        {
            await Start(to, next);
            await Shell(Nat[from], $"""
                until meshnet endpoint ls | grep ' {next} ' | grep -qvE '(joining|not-listening)$'; do sleep 0.2; done
                docker rm $(docker stop {old})
                """);
        }

        Task Start(int host, string name)
        {
            Afterwards(() => Nat[host].Docker("rm", "-f", name));
            const string Labels = "-l meshnet.service=app -l meshnet.ingress=444:80@cloud";
            string options = $"--name {name} -h {name} --network wide {Labels}";
            return Shell(Nat[host], $"docker run -d {options} lab sh -c \"{SlowServer}\"");
        }
    }

    [LongFact]
    public async Task A_restored_host_reconnects_its_containers_and_gets_back_all_that_it_had()
    {
        LabHost host = Nat[Restored];
        await AddEdge();
        await Shell(host, "meshnet network create fixed --subnet 10.70.0.0/24");
        await Task.WhenAll(Home.Select(one => Eventually.Becomes(
            "the network is mirrored", Nat[one].Networks, networks => networks.Contains("fixed"), NatLab.Timeout)));
        await Shell(host, SetUp);
        await Nat.Serve(2, "peer", "--network", "fixed");
        await StartPhone(await host.MeshNet("client", "add", "phone", "--network=wide"));
        await Shell(host, "meshnet client add lost --network wide");
        await AllWorks();
        await Offline("tar --xattrs -C /var/lib -cf /root/backup.tar docker meshnet");
        await AllWorks();
        await Shell(Nat[2], "meshnet client rm lost");

        // Without contact to the mesh, its containers start at their old addresses.
        const string Restore =
            "cd /var/lib; find docker meshnet -mindepth 1 -delete; tar --xattrs -xf /root/backup.tar";
        await OtherDaemons("stop");
        await Offline(Restore);
        string process = await Eventually.Prints("site runs", ProcessOfSite, id => id != "0", NatLab.Timeout);
        await OtherDaemons("start");
        await Says(Restored, "status", "has joined under a new id");
        await Says(2, "status", $"run 'meshnet rejoin' on {host.Name}");
        await Eventually.Becomes("no other problem", Problems, codes => codes == "rejoin-pending", NatLab.Timeout);
        await Serves(443, "site");
        await Task.WhenAll(Nat.Fetches(2, "c2", "site"), Nat.Fetches(2, "c2", "labelled"));
        Assert.Equal(process, (await ProcessOfSite()).Output);

        Assert.Contains("has rejoined", (await host.MeshNet("rejoin")).Output, StringComparison.Ordinal);
        await AllWorks();
        Assert.DoesNotContain("lost", (await Nat[2].MeshNet("client", "ls")).Output, StringComparison.Ordinal);
        await Task.WhenAll(Home.Select(one => Eventually.Prints(
            $"{Nat[one].Name} has no problem",
            () => Nat[one].MeshNet("status", "--check"),
            _ => true,
            NatLab.Timeout)));

        Task<CommandResult> ProcessOfSite() => host.Docker("inspect", "-f", "{{.State.Pid}}", "site");

        async Task<string> Problems()
        {
            JsonArray problems = JsonNode.Parse(await Nat[2].AskMesh("status"))!["ProblemDetails"]!.AsArray();
            return string.Join(' ', problems.Select(problem => $"{problem!["Code"]}"));
        }
    }

    private Task OtherDaemons(string script) =>
        Task.WhenAll(Home.Except([Restored]).Select(host => Nat.Run(script, host, LabHost.MeshNetDaemon)));

    private Task AllWorks() => Task.WhenAll(
        Serves(443, "site"),
        Nat.Fetches(2, "peer", "db"),
        Gets("the phone", "c4", () => Nat.Lab.Script("device", ["1", "phone", "run", .. Curl("c4.wide")])),
        Gets("the host", "peer", async () => await Nat[Restored].Exec(Curl(await Nat[2].AddressOf("peer", "fixed")))),
        Gets("another host", "printer", () => Nat[2].Exec(Curl("172.29.0.9"))));

    private static string[] Curl(string server) => ["curl", "-sS", "-m", "2", $"http://{server}/"];

    private static Task<string> Gets(string client, string page, Func<Task<CommandResult>> fetch) =>
        Eventually.Prints($"{client} gets the page of {page}", fetch, text => text == page, NatLab.Timeout);

    /// <summary>Runs a script on the host's disk after a power cut, before any daemon starts.</summary>
    private async Task Offline(string script)
    {
        await Nat.Run("crash", Restored);
        await Nat.Run("boot", "--bare", Restored);
        await Shell(Nat[Restored], script);
        await Nat.Run("start", Restored, LabHost.MeshNetDaemon);
        await Nat.Run("start", Restored, LabHost.DockerDaemon);
    }
}
