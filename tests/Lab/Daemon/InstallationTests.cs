namespace MeshNet.Lab.Tests;

/// <summary>Docker as people install it, on the second of two hosts.</summary>
[Trait("Category", "Lab")]
public sealed class InstallationTests : IAsyncLifetime
{
    private const string Settings = """
        {"exec-root": "/var/run/elsewhere", "default-address-pools": [{"base": "10.200.0.0/16", "size": 24}], "runtimes": {"sandboxed": {"path": "/run/lab/bin/runsc"}}}
        """;

    /// <summary>The lab starts whichever dockerd comes first in the PATH. gVisor is played by runc under its name.</summary>
    private const string Install = $"""
        echo '{Settings}' >/etc/docker/daemon.json
        ln -s "$(command -v runc)" /run/lab/bin/runsc
        printf '#!/bin/sh\nexec unshare --mount --propagation slave %s "$@"\n' "$(command -v dockerd)" >/run/lab/bin/dockerd
        chmod +x /run/lab/bin/dockerd
        """;

    private readonly DockerLab _lab = DockerLab.Another(hosts: 2);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task A_dockerd_with_its_own_mounts_exec_root_and_address_pools_works_and_a_foreign_runtime_is_reported()
    {
        (LabHost plain, LabHost snap) = (_lab.Hosts[0], _lab.Hosts[1]);
        _ = (await _lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("stop", ["2", LabHost.DockerDaemon])).Output;
        _ = (await snap.Exec("sh", "-ec", Install)).Output;
        _ = (await _lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("start", ["2", LabHost.DockerDaemon])).Output;
        await Eventually.Prints("docker_gwbridge moves into the pool", () => snap.Exec("ip", "address", "show", "docker_gwbridge"),
            text => text.Contains("inet 10.200.", StringComparison.Ordinal), TimeSpan.FromSeconds(30));
        _ = (await plain.CreateNetwork("demo")).Output;
        await plain.RunIdle("far", "--network", "demo");
        await Eventually.Becomes("demo is there", snap.Networks, networks => networks.Contains("demo"));

        await snap.RunIdle("near", "--network", "demo");
        string sandbox = (await snap.Docker("inspect", "-f", "{{.NetworkSettings.SandboxKey}}", "near")).Output;
        Assert.StartsWith("/var/run/elsewhere/", sandbox, StringComparison.Ordinal);
        Assert.False((await snap.Exec("nsenter", $"--net={sandbox}", "true")).Ok, "the host is not meant to see the sandbox");
        await Eventually.Prints("a container resolves one on another host", () => snap.In("near", "ping", "-c", "1", "-W", "1", "far"), _ => true);
        string labelled = (await snap.Docker(
            "run", "--rm", "--network", "none", "--label", "meshnet.network=demo", "lab", "sh", "-c", "ping -c 1 -W 5 far && ip address show eth1")).Output;
        Assert.Contains("inet 10.200.255.2/24", labelled, StringComparison.Ordinal);
        Assert.Matches(@"inet 10\.200\.\d+\.\d+/24", (await snap.In("near", "ip", "address", "show", "eth1")).Output);

        _ = (await _lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;
        await Eventually.Prints("and again after a restart of the daemon", () => snap.In("near", "ping", "-c", "1", "-W", "1", "far"), _ => true);

        await snap.RunIdle("boxed", "--network", "demo", "--runtime", "sandboxed");
        await Eventually.Becomes("status names the runtime", () => snap.MeshNet("status"),
            status => status.Stdout.Contains("container boxed uses the runtime sandboxed", StringComparison.Ordinal));
        _ = (await snap.Docker("rm", "-f", "boxed")).Output;
        await Eventually.Prints("and nothing else", () => snap.MeshNet("status"), text => !text.Contains("problem:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_labelled_container_that_restarts_at_boot_is_attached_in_time_and_keeps_to_the_address_pools()
    {
        const string pools = """{"default-address-pools": [{"base": "10.200.0.0/16", "size": 24}]}""";
        LabHost host = _lab.Hosts[1];
        _ = (await host.CreateNetwork("demo")).Output;
        await host.RunIdle("lasting", "--network", "none", "--label", "meshnet.network=demo", "--restart", "always");
        _ = (await host.Exec("sh", "-ec", $"echo '{pools}' >/etc/docker/daemon.json")).Output;

        _ = (await _lab.Script("crash", ["2"])).Output;
        DateTime boot = DateTime.UtcNow;
        _ = (await _lab.Script("boot", ["2"])).Output;

        await Eventually.Prints(
            "eth1 is in the pool", () => host.In("lasting", "ip", "address", "show", "eth1"), text => text.Contains("inet 10.200.255.2/24", StringComparison.Ordinal));
        string status = await host.Status();
        Assert.DoesNotContain("took longer than driver.start-timeout", status, StringComparison.Ordinal);
        Assert.DoesNotContain("network demo:", await host.RepairsSince(boot), StringComparison.Ordinal);
    }
}
