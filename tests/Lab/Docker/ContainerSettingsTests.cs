namespace MeshNet.Lab.Tests;

/// <summary>What a container is given by options, or changes by itself, stays so, as on the bridge.</summary>
[Trait("Category", "Lab")]
public sealed class ContainerSettingsTests : IAsyncLifetime
{
    private const string Ipv6Off = "net.ipv6.conf.all.disable_ipv6=1";
    private const string CloseWait = "net.netfilter.nf_conntrack_tcp_timeout_close_wait";

    private const string Changes = """
        ip route del default
        echo nameserver 203.0.113.10 >/etc/resolv.conf; echo 127.0.0.1 $(hostname) >/etc/hosts
        """;

    private const string State = "ip -6 address; ip route; ip rule; cat /etc/resolv.conf /etc/hosts";

    private static readonly (string Name, string Network)[] s_shapes =
    [
        ("bridge", "plain"),
        ("two", "two"),
        ("one", "one"),
        ("label-two", "none -l meshnet.network=two"),
        ("label-one", "none -l meshnet.network=one"),
    ];

    private readonly DockerLab _lab = DockerLab.Another(hosts: 2, "--underlay", "both", "--engine", "20.10,newest");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task Sysctls_routes_and_files_outlast_the_start_and_a_restart_of_the_daemon()
    {
        _ = (await _lab.Hosts[0].CreateNetwork("two", "--ipv6")).Output;
        _ = (await _lab.Hosts[0].CreateNetwork("one", "--ipv6", "-o", "single-interface=true")).Output;
        await Task.WhenAll(_lab.Hosts.Select(Check));

        // Since Docker 28, a bridge proxies the IPv6 clients of such a container.
        LabHost newest = _lab.Hosts[1];
        await Shell(newest, $"docker run -d --network one --sysctl {Ipv6Off} -p 8080:80 lab httpd -f -h /etc");
        string address = await Shell(newest, "ip -6 -o address show dev eth0 scope global | grep -om1 'fd00[^/]*'");
        await Eventually.Prints(
            "IPv6 clients are served", () => _lab.Outside("curl", "-f", "-m2", $"[{address}]:8080/hosts"), _ => true);
    }

    private static async Task<string> Shell(LabHost host, string script) =>
        (await host.Exec("sh", "-ec", script)).Output;

    private static Task<string> Shows(LabHost host, string script, string text) => Eventually.Prints(
        $"'{script}' prints '{text}'",
        () => host.Exec("sh", "-ec", script),
        output => output.Contains(text),
        TimeSpan.FromSeconds(45));

    private async Task Check(LabHost host)
    {
        await Shell(host, """
            docker network create --ipv6 --subnet fd00:7::/64 plain
            echo 'meshnet.egress.meshnet-gwbridge-ipv6-subnet = "fd00:8::/64"' >>/etc/meshnet/meshnet.conf
            sysctl -w net.ipv6.conf.all.forwarding=1
            """);
        await Restart(host);
        await Shows(host, "docker network inspect one two", "meshnet");
        Dictionary<string, string> states = [];
        foreach ((string shape, string network) in s_shapes)
        {
            string name = $"{shape}{host.Number}";
            await Shell(host, $"""
                docker run -d --name off-{name} --network {network} --sysctl {Ipv6Off} --sysctl {CloseWait}=7 \
                  -l meshnet.service=all-{name} -l meshnet.vip=true lab httpd -f -h /var/www
                docker run -d --name {name} --network {network} --cap-add NET_ADMIN lab sleep 1000
                """);
            await Shows(host, $"docker exec {name} ip -6 address show dev eth0", "scope global");
            await Shows(host, $"docker exec off-{name} curl -sS -m 3 outside.example", "hello");

            // The bridge of Docker 20.10 keeps the AAAA record.
            if (shape != "bridge")
            {
                await Shows(host, $"echo \"[$(docker exec {name} dig +short off-{name} AAAA)]\"", "[]");
            }

            string process = (await host.Docker("inspect", "-f", "{{.State.Pid}}", name)).Output;
            await Shell(host, $"nsenter -n -t {process} sysctl -w {Ipv6Off}");
            _ = (await host.In(name, "sh", "-ec", Changes)).Output;
            states[name] = (await host.In(name, "sh", "-ec", State)).Output;
        }

        await Restart(host);

        // This start, and the problem that a check of DNS finds, come after the daemon has seen the other containers.
        await Shell(host, "docker run --rm --network none -l meshnet.network=two lab true");
        await Shows(host, "meshnet status --json || true", $"docker exec label-one{host.Number} cat /etc/resolv.conf");
        foreach ((string name, string state) in states)
        {
            Assert.Equal($"{name} {state}", $"{name} {(await host.In(name, "sh", "-ec", State)).Output}");
            Assert.DoesNotContain("inet6", state, StringComparison.Ordinal);
            string off = await Shell(host, $"docker exec off-{name} sh -ec 'ip -6 address; sysctl -n {CloseWait}'");
            Assert.Equal($"{name} 7", $"{name} {off}");
        }

        Assert.DoesNotContain("kernel-error", await Shell(host, "meshnet status || true"), StringComparison.Ordinal);
    }

    private async Task Restart(LabHost host)
    {
        _ = (await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("start", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
    }
}
