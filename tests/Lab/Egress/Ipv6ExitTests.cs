using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Egress;

/// <summary>An exit host on an IPv6 underlay. Only that host has IPv4, on a link to one server.</summary>
[Trait("Category", "Lab")]
public sealed class Ipv6ExitTests : IAsyncLifetime
{
    private const string Server = "203.0.113.10";
    private const string Outside = "2001:db8:113::10";

    private readonly DockerLab _lab = DockerLab.Another(hosts: 2, "--underlay", "ipv6");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task An_exit_host_carries_IPv4_over_an_IPv6_underlay_and_IPv6_is_refused_at_once()
    {
        LabHost home = _lab.Hosts[0];
        LabHost edge = _lab.Hosts[1];
        await GiveIpv4(edge);
        _ = (await home.Exec("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=2")).Output;
        await Restart(edge, "egress.exit-for = [internet]");
        await Restart(home, "egress.meshnet-gwbridge-ipv6-subnet = \"fd00:8::/64\"");
        _ = (await home.Exec("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1")).Output;
        _ = (await home.CreateNetwork("demo", "--ipv6")).Output;
        string[] attached = ["--network", "none", "-l", "meshnet.network=demo", "-l"];
        await home.RunIdle("local", [.. attached, "meshnet.egress=internet"]);
        await home.RunIdle("sent", [.. attached, $"meshnet.egress=internet@{edge.Name}"]);

        await Eventually.Prints("IPv6 leaves locally", () => Whoami("local", $"[{Outside}]"), _ => true);
        await Eventually.Prints("the exit host forwards", () => Whoami("sent", Server), seen => seen == "203.0.113.2");

        // curl's error 7 is a refusal, whereas a timeout would be 28.
        (await Whoami("sent", $"[{Outside}]")).Complains("(7)");
        Assert.Contains($"to {Outside} (1)", (await home.MeshNet("policy", "ls")).Output, StringComparison.Ordinal);
        string inside = await home.NetworkNamespaceOf("sent");
        IPEndPoint target = new(IPAddress.Parse(Server), 2525);
        using IngressFlows flows = await IngressFlows.Open(inside, _lab.OutsideNamespace, target);
        _ = (await home.In("sent", "ping", "-c", "1", "-W", "3", "-s", "4000", Server)).Output;

        _ = (await home.Docker("rm", "-f", "local", "sent")).Output;
        await EgressOracle.Agrees(_lab.Hosts);
    }

    [LongFact]
    public async Task An_IPv4_client_reaches_the_ingress_port_of_a_container_on_a_host_without_IPv4()
    {
        LabHost home = _lab.Hosts[0];
        await GiveIpv4(_lab.Hosts[1]);
        _ = (await home.CreateNetwork("demo")).Output;
        string label = $"meshnet.ingress=8080:80@{_lab.Hosts[1].Name}";
        string[] options = ["--hostname", "web", "--network", "demo", "-l", label];
        _ = (await home.Docker(["run", "-d", .. options, "lab", "httpd", "-f", "-h", "/etc"])).Output;

        await Eventually.Prints(
            "the container answers",
            () => _lab.Outside("curl", "-sS", "-m", "3", "http://203.0.113.2:8080/hostname"),
            name => name == "web");
    }

    private async Task GiveIpv4(LabHost edge)
    {
        _ = (await _lab.Outside("sh", "-ec", $"""
            ip link add ipv4 up type veth peer name ipv4 netns {edge.NetworkNamespace}
            ip address add {Server}/24 dev ipv4
            """)).Output;
        _ = (await edge.Exec("sh", "-ec", "ip address add 203.0.113.2/24 dev ipv4; ip link set ipv4 up")).Output;
    }

    private Task<CommandResult> Whoami(string container, string server) =>
        _lab.Hosts[0].In(container, "curl", "-sS", "-m", "3", $"http://{server}/cgi-bin/address");

    private async Task Restart(LabHost host, string setting)
    {
        _ = (await host.Exec("sh", "-ec", $"echo 'meshnet.{setting}' >>/etc/meshnet/meshnet.conf")).Output;
        _ = (await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
        _ = (await _lab.Script("start", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
    }
}
