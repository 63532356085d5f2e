namespace MeshNet.Lab.Tests;

/// <summary>A name that several containers share while one of them is sick or ends.</summary>
public sealed class RollingTests(DockerLab lab) : LabTest(lab)
{
    private const string Serve =
        "ip -o -4 addr show dev eth0 | awk '{ sub(\"/.*\", \"\", $4); print $4 }' >/tmp/address; httpd -p 80 -h /tmp; trap 'exit 0' TERM; sleep 100000 & wait";

    private static readonly string[] Checked =
        ["--health-cmd", "wget -q -O /dev/null http://localhost/address", "--health-interval", "1s", "--health-retries", "1"];

    [Theory]
    [InlineData("one address at a time", "-o endpoint-mode=one")]
    [InlineData("a virtual address", "--subnet 10.68.0.0/24 --aux-address web=10.68.0.200")]
    public async Task A_restart_of_one_after_the_other_is_hardly_noticed(string path, string options)
    {
        await CreateNetworkEverywhere("demo", options.Split(' '));
        await Task.WhenAll(Hosts.Select(Start));
        await Node1.RunIdle("client", "--network", "demo");
        await AllServe();
        _ = (await Node1.Docker(
            "exec", "-d", "client", "sh", "-c", "while [ ! -e /tmp/end ]; do curl -s -m 2 -o /dev/null http://web/address; echo $?; done >/tmp/log")).Output;

        foreach (LabHost host in Hosts)
        {
            _ = (await host.Docker("restart", $"server{host.Number}")).Output;
            await AllServe();
        }

        _ = (await Node1.In("client", "touch", "/tmp/end")).Output;
        string[] outcomes = (await Node1.In("client", "cat", "/tmp/log")).Lines;
        int lost = outcomes.Count(outcome => outcome != "0");
        Figures.Print($"services: {path}: {lost} of {outcomes.Length} requests were lost while 3 containers were restarted in turn");
        Assert.InRange(outcomes.Length, 100, int.MaxValue);
        Assert.InRange(lost, 0, 3);
    }

    [Fact]
    public async Task A_sick_container_is_out_of_the_name_on_other_hosts_at_once()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll(Hosts.Select(Start));
        await Node1.RunIdle("client", "--network", "demo");
        await AllServe();
        string sick = await Node2.AddressOf("server2", "demo");

        _ = (await Node2.In("server2", "rm", "/tmp/address")).Output;
        await Eventually.Prints(
            "Docker calls it unhealthy", () => Node2.Docker("inspect", "-f", "{{.State.Health.Status}}", "server2"), text => text == "unhealthy");

        (_, TimeSpan took) = await Eventually.Becomes("it is out of the name", Web, answer => answer.Ok && !answer.Lines.Contains(sick), TimeSpan.FromSeconds(2));
        Figures.Print($"services: an unhealthy container is out of the name on another host {Figures.Milliseconds(took)} after Docker showed it, at most");
    }

    private static async Task Start(LabHost host) => _ = (await host.Docker(
        ["run", "-d", "--name", $"server{host.Number}", "--network", "demo", "--network-alias", "web", .. Checked, "lab", "sh", "-c", Serve])).Output;

    private async Task AllServe() => await Eventually.Becomes("all serve", Web, answer => answer.Ok && answer.Lines.Length == 3, TimeSpan.FromSeconds(30));

    private Task<CommandResult> Web() => Node1.In("client", "dig", "+short", "tasks.web");
}
