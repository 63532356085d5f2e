namespace MeshNet.Lab.Tests;

/// <summary>What tells a machine from its copy, on a lab of its own: its third machine is out of the mesh, and becomes the clone.</summary>
[Trait("Category", "Lab")]
public sealed class CloneTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 3);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task A_clone_allocates_nothing_and_is_named_even_if_it_is_said_to_be_the_same_machine()
    {
        (LabHost peer, LabHost original, LabHost clone) = (_lab.Hosts[0], _lab.Hosts[1], _lab.Hosts[2]);
        _ = (await peer.CreateNetwork("yard")).Output;
        await Task.WhenAll(_lab.Hosts.Select(host => Eventually.Becomes($"yard on {host.Name}", host.Networks, networks => networks.Contains("yard"))));
        await peer.RunIdle("left", "--network", "yard");
        await original.RunIdle("right", "--network", "yard");
        _ = (await _lab.Script("stop", ["3", LabHost.MeshNetDaemon])).Output;
        _ = (await clone.Exec("sh", "-ec", "rm -rf /var/lib/meshnet/*")).Output;
        _ = (await Command.Run("cp", ["-a", $"/proc/{_lab.InitOf(2)}/root/var/lib/meshnet/.", $"/proc/{_lab.InitOf(3)}/root/var/lib/meshnet"])).Output;

        // Its machine-id is another, which is a quarantine until an operator says otherwise.
        _ = (await _lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;
        Assert.Contains("another machine", (await clone.MeshNet("status")).Stdout, StringComparison.Ordinal);
        _ = (await _lab.Script("stop", ["3", LabHost.MeshNetDaemon])).Output;
        Assert.Contains(original.Name, (await clone.MeshNet("confirm-machine")).Output, StringComparison.Ordinal);
        _ = (await _lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;

        await Eventually.Prints("the clone knows what it is", () => clone.MeshNet("status"), text => text.Contains($"a clone of {original.Name}", StringComparison.Ordinal));
        (await clone.Docker("run", "--rm", "--network", "yard", "lab", "true")).Complains("quarantine");
        await Task.WhenAll(new[] { peer, original }.Select(host => Eventually.Prints(
            $"{host.Name} names the clone", () => host.MeshNet("status"), text => text.Contains($"and {clone.Address}:7947; one is a clone", StringComparison.Ordinal))));
        await original.RunIdle("later", "--network", "yard");
        await Eventually.Prints("its containers are reached", () => peer.In("left", "sh", "-c", "ping -c 1 -W 1 right && ping -c 1 -W 1 later"), _ => true);

        Assert.Contains("keeps all that it has", (await clone.MeshNet("rejoin")).Output, StringComparison.Ordinal);
        await Eventually.Prints(
            "the clone is a host of its own",
            () => clone.Docker("run", "--rm", "--network", "yard", "lab", "ping", "-c", "1", "-W", "1", "right"),
            _ => true);
        (await clone.Docker("run", "--name", "right", "--network", "yard", "lab", "true")).Complains("already exists");
        (await original.MeshNet("rejoin")).Complains("nothing to rejoin");
    }
}
