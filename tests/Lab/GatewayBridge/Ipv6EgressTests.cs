namespace MeshNet.Lab.Tests;

/// <summary>The way out by IPv6, as far as the engine has it.</summary>
[Trait("Category", "Lab")]
public sealed class Ipv6EgressTests : IAsyncLifetime
{
    private const string Outside = "2001:db8:113::10";

    private readonly DockerLab _lab = DockerLab.Another(hosts: 2, "--underlay", "both", "--engine", "newest");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task A_container_reaches_the_outside_and_is_reached_at_its_published_port()
    {
        await IsReachedByRoutesUnderItsOwnAddress();
        LabHost host = _lab.Hosts[0];
        _ = (await host.Exec("sh", "-ec",
            "printf 'meshnet.egress.%s-gwbridge-ipv6-subnet = \"%s\"\n' docker fd00:9::/64 meshnet fd00:8::/64 >>/etc/meshnet/meshnet.conf")).Output;
        _ = (await _lab.Script("stop", ["1", "meshnet"])).Output;
        _ = (await _lab.Script("start", ["1", "meshnet"])).Output;
        await Eventually.Prints(
            "docker_gwbridge has IPv6",
            () => host.Docker("network", "inspect", "-f", "{{.EnableIPv6}}", "docker_gwbridge"),
            shown => shown == "true");

        _ = (await host.CreateNetwork("demo", "--ipv6")).Output;
        _ = (await host.Docker(
            "run", "-d", "--name", "web", "--network", "demo", "-p", "8080:80", "lab", "httpd", "-f", "-p", "80", "-h", "/etc")).Output;
        Assert.Equal("fd00:205::10", (await host.In("web", "curl", "-sSf", $"http://[{Outside}]/cgi-bin/address")).Output);
        Assert.Contains("hosts:", (await _lab.Outside("curl", "-sSf", "http://[fd00:205::10]:8080/nsswitch.conf")).Output, StringComparison.Ordinal);

        _ = (await host.Docker(
            "run", "-d", "--name", "labelled", "--network", "none", "--label", "meshnet.network=demo", "--label", "meshnet.publish=8081:80",
            "lab", "httpd", "-f", "-p", "80", "-h", "/etc")).Output;
        Assert.Equal("fd00:205::10", (await host.In("labelled", "curl", "-sSf", $"http://[{Outside}]/cgi-bin/address")).Output);
        Assert.Contains("hosts:", (await _lab.Outside("curl", "-sSf", "http://[fd00:205::10]:8081/nsswitch.conf")).Output, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task With_one_interface_Docker_turns_on_forwarding_unless_the_host_would_lose_its_route()
    {
        const string Whoami = $"curl -sSf -m 5 http://[{Outside}]/cgi-bin/address";
        const string Forwarding = "sysctl -n net.ipv6.conf.all.forwarding";
        LabHost host = _lab.Hosts[0];
        await Shell("""
            set -- $(ip -6 route show default)
            ip -6 route replace default via $3 dev $5 proto ra
            sysctl -w net.ipv6.conf.$5.accept_ra=1
            """);
        _ = (await host.CreateNetwork("six", "--ipv6", "-o", "single-interface=true")).Output;
        await Shell("docker run -d --name web --restart always --network six -p 8082:80 lab httpd -f -h /etc");
        await Eventually.Prints(
            "status names the cause", () => host.Exec("meshnet", "status"), shown => shown.Contains("accept_ra=2"));
        Assert.Equal("0", await Shell(Forwarding));
        Assert.Contains("hosts:", (await _lab.Outside("curl", "-sSfm5", "[fd00:205::10]:8082/nsswitch.conf")).Output);
        Assert.Contains("[ipv6-without-egress]", await Shell($"! meshnet trace web [{Outside}]:80 2>&1"));

        await Shell("set -- $(ip -6 route show default); sysctl -w net.ipv6.conf.$5.accept_ra=2");
        Assert.Equal("fd00:205::10", await Shell($"docker run --rm --network six lab {Whoami}"));
        Assert.Contains("-P FORWARD DROP", await Shell("ip6tables -S FORWARD"));
        await Eventually.Prints(
            "no network is left behind", () => host.Docker("network", "ls"), shown => !shown.Contains("forwarding"));

        _ = (await _lab.Script("crash", ["1"])).Output;
        _ = (await _lab.Script("boot", ["1"])).Output;
        await Eventually.Prints(
            "IPv6 leaves after a boot",
            () => host.In("web", "sh", "-c", Whoami),
            shown => shown == "fd00:205::10",
            TimeSpan.FromSeconds(60));

        async Task<string> Shell(string script) => (await host.Exec("sh", "-ec", script)).Output;
    }

    /// <summary>A container of a network in mode routed, while its gateway bridge has no IPv6. The machine outside knows the other host.</summary>
    private async Task IsReachedByRoutesUnderItsOwnAddress()
    {
        foreach (LabHost each in _lab.Hosts)
        {
            _ = (await each.Exec("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1")).Output;
        }

        LabHost host = _lab.Hosts[1];
        _ = (await host.CreateNetwork("office", "--ipv6", "-o", "mode=routed", "--subnet", "10.78.0.0/24", "--subnet", "fd00:78::/64")).Output;
        _ = (await host.Docker("run", "-d", "--name", "printer", "--network", "office", "lab", "httpd", "-f", "-p", "80", "-h", "/etc")).Output;
        string address = (await host.Docker("inspect", "-f", "{{range .NetworkSettings.Networks}}{{.GlobalIPv6Address}}{{end}}", "printer")).Output;
        _ = (await _lab.Router("ip", "-6", "route", "replace", "fd00:78::/64", "via", "fd00:205::10")).Output;
        await Eventually.Prints("the machine outside reaches it", () => _lab.Outside("curl", "-sSf", "-m", "1", $"http://[{address}]/nsswitch.conf"), _ => true);
        Assert.Equal(address, (await host.In("printer", "curl", "-sSf", "-m", "2", $"http://[{Outside}]/cgi-bin/address")).Output);
        _ = (await host.Docker("rm", "-f", "printer")).Output;
        _ = (await host.Docker("network", "rm", "office")).Output;
    }
}
