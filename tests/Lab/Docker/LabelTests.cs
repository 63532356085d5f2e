namespace MeshNet.Lab.Tests;

[BothShapes]
public sealed class LabelTests(DockerLab lab) : LabTest(lab)
{
    private static readonly string[] Labelled = ["--network", "none", "--label", "meshnet.network=demo"];

    [Fact]
    public async Task A_labelled_container_is_attached_and_found_by_name_from_other_hosts()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.66.0.0/24");
        _ = (await Node3.Docker(["run", "-d", "--name", "web", .. Labelled, "lab", "httpd", "-f", "-p", "80", "-h", "/etc"])).Output;
        await Node1.RunIdle("client", "--network", "demo");
        await Eventually.Prints("web answers by name", () => Node1.In("client", "wget", "-qO-", "http://web/nsswitch.conf"),
            page => page.Contains("hosts:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_running_container_is_connected_by_docker_network_connect()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("server", "--network", "demo");
        await Node2.RunIdle("late");
        _ = (await Node2.Docker("network", "connect", "demo", "late")).Output;
        await Eventually.Prints("late reaches server by name", () => Node2.In("late", "ping", "-c", "1", "-W", "2", "server"), _ => true);
    }
}
