using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests;

/// <summary>Only the operator's own label or option opens anything (I19).</summary>
[Trait("Category", "Lab")]
public sealed class ClosedByDefaultTests : IAsyncLifetime
{
    private const int Server = 1;
    private const int Home = 2;
    private const string Internet = "203.0.113.10";
    private const string Serve = "lab httpd -f -h /etc";
    private const string Create = "docker network create -d meshnet --ipam-driver meshnet";

    /// <summary>Each test has a lab of its own.</summary>
    private NatLab Nat { get; } = new(2, "--site", "home=2", "--underlay", "both");

    public Task InitializeAsync() => Nat.Start();

    public async Task DisposeAsync() => await Nat.DisposeAsync();

    [Fact]
    public async Task An_images_labels_and_a_misspelt_restriction_open_nothing()
    {
        await Run(Server, $"""
            {Create} -o egress=none -o icc=false jail
            {Create} --label meshnet.egress=internet labelled
            docker create --name base lab sleep 1000
            docker commit -c 'LABEL meshnet.egress=internet meshnet.allow=80 meshnet.ingress=8099:80' base loose
            docker run -d --name inherits --network jail loose httpd -f -h /etc
            docker run -d --name misspelt --network {NatLab.Network} -l meshnet.egres=internet {Serve}
            docker run -d --name shut --network {NatLab.Network} -l meshnet.alow=80 -l meshnet.egress=none {Serve}
            docker run -d --name visitor --network labelled {Serve}
            docker run -d --name trusts -h trusts --network jail -l meshnet.trust-image=true loose httpd -f -h /etc
            """);

        await Becomes(Server, "for i in $(seq 8); do curl -s -m 2 localhost:8099/hostname; done | uniq", "trusts");
        await Run(Server, $"docker exec trusts curl -sS -m 3 {Internet}");
        foreach (string closed in (string[])["inherits", "misspelt", "visitor"])
        {
            await Run(Server, $"! docker exec {closed} curl -s -m 1 {Internet}");
        }

        await Run(Server, "docker exec inherits curl -sS -m 3 trusts/hostname");
        await Run(Server, "! docker exec trusts curl -s -m 1 inherits/hostname");
        await Becomes(
            Server,
            "meshnet status | grep -o -e 'inherits has these.*ingress' -e 'label meshnet.egres is not known' | sort",
            "inherits has these labels from its image, so they open nothing: "
                + "meshnet.allow, meshnet.egress, meshnet.ingress\nlabel meshnet.egres is not known");
        await Run(Server, "meshnet policy explain misspelt shut 80 2>&1 | grep 'label meshnet.alow, which looks like'");
        await Run(Server, "for c in misspelt shut; do ! docker exec $c sh -c 'curl a.example; curl b.example'; done");
        await Becomes(
            Server,
            "meshnet status | grep -o '[a-z]* may not look up.*example\\. '",
            "shut may not look up a.example, b.example.");
    }

    [Fact]
    public async Task A_policy_holds_from_the_first_packet()
    {
        await Run(Server, $"""
            {Create} --subnet 10.70.0.0/24 guarded
            docker run -d --name stranger --network guarded {Serve}
            docker run -d --name db --network guarded --ip 10.70.0.50 {Serve}
            docker exec stranger ping -c 1 -W 5 10.70.0.50
            docker rm -f db
            docker create --name db --network guarded --ip 10.70.0.50 -l 'meshnet.allow=from:web tcp/80,443' {Serve}
            """);

        Task<CommandResult> pings = Nat[Server].In("stranger", "ping", "-q", "-i", "0.002", "-w", "5", "10.70.0.50");
        await Run(Server, "for i in 1 2 3 4 5; do docker restart -t 0 db; done");

        Assert.Contains(" 0 packets received", (await pings).Stdout, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_of_the_LAN_stays_closed_on_a_public_host_and_its_IPv6_visitors_do_not_look_private()
    {
        await Run(Home, $"docker run -d --name admin --network {NatLab.Network} -l meshnet.ingress=8000:80 {Serve}");
        await Run(Server, $"""
            {Create} -o single-interface=true single
            docker run -d --name site --network single -p 8001:80 lab httpd -f -vv -h /etc
            """);

        await Becomes(Home, "curl -sf -m 2 -o /dev/null localhost:8000/hostname && echo open", "open");
        await Becomes(Server, "meshnet ingress ls | grep -o 'as in .*'", "as in 8000:80/tcp@docker-node1");
        await Becomes(Home, "meshnet status | grep -o 'stays closed on docker-node.'", "stays closed on docker-node1");
        Assert.False((await Nat.Lab.Outside("curl", "-s", "-m", "2", "192.0.2.10:8000/hostname")).Ok);
        _ = (await Nat.Lab.Outside("curl", "-sS", "-m", "3", "[2001:db8:205::10]:8001/hostname")).Output;
        await Becomes(Server, "docker logs site 2>&1 | grep -o -m 1 '[0-9]*[.][0-9.]*'", "252.0.0.1");
    }

    [Fact]
    public async Task Dockers_default_address_holds_on_every_shape_and_its_icc_opens_nothing()
    {
        const string Option = "com.docker.network.bridge.host_binding_ipv4";
        await Run(Server, "docker rm -f c1");
        await Nat.Run("stop", Server, LabHost.MeshNetDaemon);
        await Run(Server, $$$$"""
            docker network rm docker_gwbridge
            docker network create -o com.docker.network.bridge.name=docker_gwbridge \
              -o {{{{Option}}}}=127.0.0.1 docker_gwbridge
            echo '{"default-network-opts": {"bridge": {"{{{{Option}}}}": "127.0.0.1"}}}' >/etc/docker/daemon.json
            """);
        await Nat.Run("stop", Server, LabHost.DockerDaemon);
        await Nat.Run("start", Server, LabHost.MeshNetDaemon);
        await Nat.Run("start", Server, LabHost.DockerDaemon);
        await Run(Server, $"""
            {Create} -o single-interface=true one
            {Create} two
            docker run -d --name two --network two -p 8010:80 {Serve}
            docker run -d --network one -p 8011:80 -p 0.0.0.0:8012:80 {Serve}
            docker run -d --network none -l meshnet.network=two -l meshnet.publish=8013:80 {Serve}
            docker run -d --name other --network {NatLab.Network} {Serve}
            """);

        foreach (int port in (int[])[8010, 8011, 8012, 8013])
        {
            await Becomes(Server, $"curl -sf -m 2 -o /dev/null 127.0.0.1:{port}/hostname && echo open", "open");
            CommandResult visit = await Nat.Lab.Outside("curl", "-s", "-m", "1", $"192.0.2.10:{port}/hostname");
            Assert.Equal(port == 8012, visit.Ok);
        }

        string address = await Run(Server, "docker exec two ip -4 -o address show eth1 | grep -o '[0-9.]*/' | tr -d /");
        await Run(Server, $"curl -sS -m 3 {address}/hostname");
        await Run(Server, $"! docker exec other curl -s -m 1 {address}/hostname");
    }

    private async Task<string> Run(int host, string script) => (await Nat[host].Exec("sh", "-ec", script)).Output;

    private Task<string> Becomes(int host, string script, string expected) => Eventually.Prints(
        $"'{script}' prints '{expected}'",
        () => Nat[host].Exec("sh", "-c", script),
        text => text == expected,
        NatLab.Timeout);
}
