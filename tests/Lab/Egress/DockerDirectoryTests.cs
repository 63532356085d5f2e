namespace MeshNet.Lab.Tests.Egress;

/// <summary>Restrictions hold wherever Docker keeps its files (I19).</summary>
[Trait("Category", "Lab")]
public sealed class DockerDirectoryTests : IAsyncLifetime
{
    private const string Get = "busybox wget -Y off -qO- 203.0.113.10";

    private readonly DockerLab _lab = DockerLab.Another(hosts: 1);

    private LabHost Host => _lab.Hosts[0];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task A_list_holds_at_a_boot_where_only_Docker_knows_its_directories_and_when_they_have_moved()
    {
        const string Hidden = """ "userns-remap": "daemon", "pidfile": "/run/own.pid", "exec-root": "/run/own" """;
        await Shell("docker save -o /root/image lab; echo daemon:200000:65536 | tee /etc/subuid /etc/subgid");
        await Lab("stop", LabHost.DockerDaemon);
        await Shell($"echo '{{{Hidden}}}' >/etc/docker/daemon.json");
        await Lab("start", LabHost.DockerDaemon);
        await Shell($"""
            docker load -i /root/image
            docker network create inner
            run="docker run -d --restart always --stop-signal KILL --network inner"
            $run --name closed -l meshnet.egress=none lab \
              sh -c 'for i in $(seq 20); do {Get} 2>&1 & sleep 0.1; done; sleep 2; echo done; sleep 1000'
            $run --name free lab sleep 1000
            """);
        await Holds(runs: 1);

        await Reboot();
        await Holds(runs: 2);

        await Lab("stop", LabHost.DockerDaemon);
        await Shell("""
            cd /var/lib/docker
            ! mountpoint -q 200000.200000 || umount -l 200000.200000
            mkdir -m 711 moved; mv 200000.200000 moved
            sed -i 's#^{#{"data-root": "/var/lib/docker/moved",#' /etc/docker/daemon.json
            """);
        await Reboot();
        await Holds(runs: 3);
    }

    private async Task Holds(int runs)
    {
        string log = await Eventually.Prints(
            $"run {runs} has sent its requests",
            () => Host.Docker("logs", "closed"),
            text => text.Split('\n').Count(line => line == "done") == runs,
            TimeSpan.FromSeconds(90));
        Assert.DoesNotContain("hello", log, StringComparison.Ordinal);
        await Eventually.Prints(
            "a container without a list reaches the internet",
            () => Host.In("free", "sh", "-c", $"timeout 3 {Get}"),
            text => text.Contains("hello", StringComparison.Ordinal),
            TimeSpan.FromSeconds(60));
    }

    private async Task Reboot()
    {
        await Shell("sync");
        await Lab("crash");
        await Lab("boot");
    }

    private async Task Lab(string script, params string[] rest) =>
        _ = (await _lab.Script(script, ["1", .. rest])).Output;

    private async Task Shell(string script) =>
        _ = (await Host.Exec(TimeSpan.FromMinutes(2), ["sh", "-ec", script])).Output;
}
