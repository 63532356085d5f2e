namespace MeshNet.Lab.Tests;

/// <summary>
/// Docker 29 drops a container's network at a failed start. These tests run on every engine.
/// </summary>
public sealed class FailedStartTests(DockerLab lab) : LabTest(lab)
{
    private static readonly string[] Database =
    [
        "run", "-d", "--name", "db", "--network", "demo", "--network-alias", "sql", "--ip", "10.73.0.9",
        "--mac-address", "02:00:00:00:00:09", "-p", "8000:80", "--stop-timeout", "0", "lab", "httpd", "-f",
    ];

    [Theory]
    [InlineData("false")]
    [InlineData("true")]
    public async Task A_container_keeps_its_network_when_its_name_or_its_port_is_taken(string singleInterface)
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.73.0.0/24", "-o", $"single-interface={singleInterface}");
        await Node1.RunIdle("db", "--network", "demo");
        await Node2.RunIdle("holder", "-p", "8000:80");
        await Knows("db ");
        (await Node2.Docker(Database)).Complains("already exists");

        _ = (await Node1.Docker("rename", "db", "client")).Output;
        await Knows("client");
        (await Node2.Docker("start", "db")).Complains("8000");

        _ = (await Node2.Docker("rm", "-f", "holder")).Output;
        _ = (await Node2.Docker("start", "db")).Output;
        await Eventually.Prints(
            "db has its alias and address",
            () => Node1.In("client", "ping", "-c1", "-W1", "sql"),
            text => text.Contains("10.73.0.9", StringComparison.Ordinal));
        Assert.Equal("02:00:00:00:00:09", (await Node2.In("db", "cat", "/sys/class/net/eth0/address")).Output);

        Task Knows(string name) => Eventually.Prints(
            $"{name} is known", () => Node2.MeshNet("endpoint", "ls"),
            all => all.Contains(name, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Only_a_start_that_docker_has_tried_is_repeated()
    {
        await CreateNetworkEverywhere("demo");
        string[] options = ["--network", "demo", "--restart", "unless-stopped", "--stop-timeout", "0"];
        await Task.WhenAll(Node2.RunIdle("by-hand", options), Node2.RunIdle("crashed", options));
        _ = (await Node2.Docker("stop", "by-hand")).Output;
        _ = (await Lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await Node2.Exec("sh", "-c", "kill -KILL $(docker inspect -f '{{.State.Pid}}' crashed)")).Output;
        Assert.False((await Node2.Docker("start", "by-hand")).Ok);
        await Becomes("crashed", "{{.State.Status}} {{not .State.Error}}", "exited false");

        _ = (await Lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;
        await Becomes("crashed", "{{.State.Status}}", "running");
        await Eventually.Prints(
            "the mesh knows it",
            () => Node1.MeshNet("endpoint", "ls"),
            all => all.Contains("crashed", StringComparison.Ordinal));
        Assert.Equal("exited", (await Node2.Docker("inspect", "-f", "{{.State.Status}}", "by-hand")).Output);

        Task Becomes(string name, string format, string state) => Eventually.Prints(
            $"{name} is {state}",
            () => Node2.Docker("inspect", "-f", format, name),
            text => text == state,
            TimeSpan.FromSeconds(60));
    }

    /// <summary>Only Docker 29 closes the port.</summary>
    [Fact]
    public async Task A_port_that_docker_closes_after_a_live_restore_is_reported()
    {
        const string Remedy = "docker restart db";
        await CreateNetworkEverywhere("demo", "--subnet", "10.73.0.0/24", "-o", "single-interface=true");
        _ = (await Node2.Docker(Database)).Output;
        _ = (await Node2.Docker("network", "connect", "bridge", "db")).Output;
        await Node2.SetLiveRestore(true);
        try
        {
            _ = (await Lab.Script("stop", ["2", LabHost.DockerDaemon])).Output;
            _ = (await Lab.Script("start", ["2", LabHost.DockerDaemon])).Output;
            _ = (await Node2.Docker("network", "disconnect", "bridge", "db")).Output;
            bool closesPort = Node2.NamesContainers;
            await Eventually.Becomes(
                closesPort ? "the port is closed and reported" : "the port answers and is not reported",
                async () => (Answers: (await Visit()).Ok, IsReported: await IsReported()),
                seen => seen == (!closesPort, closesPort),
                TimeSpan.FromSeconds(30));

            _ = (await Node2.Exec("sh", "-c", Remedy)).Output;
            await Eventually.Prints("the port answers", Visit, _ => true);
            Assert.False(await IsReported());
        }
        finally
        {
            await Node2.SetLiveRestore(false);
        }

        Task<CommandResult> Visit() => Lab.Outside("curl", "-s", "-m", "1", $"{Node2.Address}:8000");

        async Task<bool> IsReported() => (await Node2.Status()).Contains(Remedy, StringComparison.Ordinal);
    }
}
