using MeshNet.Lab.Tests.Nat;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Egress;

/// <summary>Egress lists and exit hosts, with a rented server and two sites whose LANs have the same subnet.</summary>
public sealed class EgressListTests(EgressListTests.Sites sites) : NatTest(sites), IClassFixture<EgressListTests.Sites>
{
    private const int Edge = 1;
    private const int Home = 2;
    private const int Office = 3;
    private const string Outside = "203.0.113.10";
    private const string Router = "192.168.1.1";
    private const string Whoami = $"curl -sS -m 3 {Outside}/cgi-bin/address";

    public sealed class Sites() : SharedNatLab(3, "--site", "home=2", "--site", "office:symmetric=3");

    [Fact]
    public async Task A_list_refuses_the_rest_at_once_and_users_see_it()
    {
        await Nat.CreateNetwork(Home, "web", "-o", "egress=internet");
        await Serve(Home, "app", "--network", "web");
        await Serve(Home, "nas", "--network", "web", "-p", "8080:80", "-l", $"meshnet.egress={Router}, {Outside} 81 udp/53");

        await Shell(Home, "docker exec app curl -sS -m 3 outside.example");
        await Shell(Home, $"docker exec nas sh -ec 'ping -c 1 {Router}; curl -sS app; nslookup outside.example.'");
        await Nat.Run("exec", "home", "curl", "-sS", "-m", "3", "192.168.1.10:8080");
        await IsRefused(Home, "app", "192.168.1.10:8080");
        await IsRefused(Home, "nas", Outside);
        Assert.False((await Nat[Home].In("app", "ping", "-c", "1", "-W", "1", Router)).Ok);

        await Shows(Home, "meshnet policy ls", $"ping to {Router} (1)");
        await Shows(Edge, $"meshnet policy explain app {Outside} 80", "has 'internet'");
        await Shows(Edge, $"meshnet trace app {Outside}:80", "it works");
        (await Nat[Home].MeshNet("trace", "nas", $"{Outside}:80")).Complains("egress-denied");
        (await Nat[Home].MeshNet("trace", "nas", Outside)).Complains("name a port");
        Assert.Contains(Outside, await Nat[Edge].AskMesh("survey/refusals"), StringComparison.Ordinal);
        await Shows(Home, "curl -s --unix-socket /run/meshnet/meshnet.sock localhost/metrics", $"=\"{Outside}\"");

        await Shell(Home, "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' app) ip route del default");
        (await Nat[Home].MeshNet("trace", "app", $"{Outside}:80")).Complains($"app has no route to {Outside}:80");
    }

    [Fact]
    public async Task A_mail_server_receives_and_sends_through_a_rented_server_while_both_daemons_restart()
    {
        await Offer(Edge, "internet");
        await Serve(
            Office, "mail", "--network", NatLab.Network, "-l", $"meshnet.egress=internet@{Nat[Edge].Name}",
            "-l", Nat.IngressOnAllHosts($"{IngressFlows.Ports(25)},8025:80"));
        await Shows(Office, $"docker exec mail {Whoami}", Nat[Edge].Address);
        await Eventually.Prints(
            "ingress works", () => Nat.Lab.Outside("curl", "-m", "2", $"{Nat[Edge].Address}:8025"), _ => true);
        await Shows(Office, $"! meshnet trace mail {Nat[Edge].Address}:8025 2>&1", "is not the internet there");
        await IsRefused(Office, "mail", $"{Nat[Edge].Address}:8025");
        await Shows(Edge, "meshnet policy ls", $"tcp/8025 to {Nat[Edge].Address}");
        using IngressFlows inbound = await IngressFlows.Open(Nat.Lab, Nat[Edge], Nat[Office], "mail", 25);
        using IngressFlows outbound = await OpenFlows(Office, "mail", 2525);
        await Shell(Office, $"docker exec mail ping -c 1 -W 3 -s 4000 {Outside}");

        await Task.WhenAll(KillDaemon(Edge), KillDaemon(Office));
        await outbound.Carry();
        await Task.WhenAll(Nat.Run("start", Edge, "meshnet"), Nat.Run("start", Office, "meshnet"));

        await Shows(Office, "meshnet ingress ls", "works");
        await outbound.Carry();
        await inbound.Carry();
    }

    [Fact]
    public async Task No_packet_escapes_at_a_start_or_after_a_flush_without_a_daemon()
    {
        await Nat.CreateNetwork(Home, "closed", "-o", "egress=none");
        Afterwards(() => Nat.Run("exec", "home", "nft", "delete table ip tap"));
        await Nat.Run("exec", "home", "nft", """
            table ip tap {
                chain in { type filter hook prerouting priority raw; icmp type echo-request ip length 777 counter; }
            }
            """);
        const string Ping = $"ping -c 1 -W 1 -s 749 {Router}";
        string pings = await Shell(Home, $"""
            docker run --rm --network closed lab {Ping} &
            docker run --rm --network none -l meshnet.network=closed lab {Ping} &
            docker run --rm --network {NatLab.Network} -l meshnet.egress=internet lab {Ping} &
            docker run --rm --network {NatLab.Network} lab ping -c 3 -i 0.2 {Router}
            wait
            """);
        Assert.Equal(3, pings.Split("1 packets transmitted, 0 packets received").Length - 1);
        await Serve(Home, "admin", "--network", "closed", "--cap-add", "NET_ADMIN");
        await IsRefused(Home, "admin", Outside);

        await KillDaemon(Home);
        await Shell(Home, "docker exec admin ip link set eth1 address 02:00:00:00:07:07; iptables-save >/run/saved");
        Afterwards(() => Shell(Home, "iptables-restore </run/saved"));
        await Shell(Home, $"docker exec admin {Ping} || nft flush ruleset; ! docker exec admin {Ping}");

        // The host's own ping shows that the counter works.
        await Shell(Home, Ping);
        CommandResult tap = await Nat.Lab.Script("exec", ["home", "nft", "list table ip tap"]);
        Assert.Contains("packets 1 ", tap.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_domain_name_opens_its_address_for_one_container_and_outlasts_the_daemon()
    {
        const string List = "meshnet.egress=outside.example:80,28 udp/28";
        await Serve(Home, "asks", "--network", NatLab.Network, "-l", List);
        await Serve(Home, "silent", "--network", NatLab.Network, "-l", List, "--cap-add", "NET_ADMIN");
        await Shell(Home, $"docker run --rm --network {NatLab.Network} -l '{List}' lab curl -sS -m 20 outside.example");

        await Shows(Edge, "meshnet trace silent outside.example:80", "nothing was sent");
        await Shows(Home, "meshnet policy explain silent outside.example:80", "stays closed");
        await Shell(Home, "docker exec asks nslookup outside.example.");
        await Shell(Home, "docker network connect bridge asks; docker network disconnect bridge asks");
        await Shows(Edge, "meshnet trace asks outside.example:80", "it works");
        (await Nat[Home].MeshNet("policy", "explain", "asks", "outside.example:81"))
            .Complains("outside.example tcp/81");
        await IsRefused(Home, "silent", Outside);
        using IngressFlows flows = await OpenFlows(Home, "asks", 28);

        await KillDaemon(Home);
        await flows.Carry();
        await Nat.Run("start", Home, "meshnet");
        await Shows(Home, $"meshnet policy explain asks {Outside}:80", "has 'outside.example tcp/80'");
        await flows.Carry();
    }

    [LongFact]
    public async Task An_exit_host_lists_what_its_firewall_drops()
    {
        const string Rule = "DOCKER-USER -p tcp --dport 29 -j DROP";
        await Offer(Edge, "internet");
        await Serve(Home, "sender", "--network", NatLab.Network, "-l", $"meshnet.egress=internet@{Nat[Edge].Name}");
        await Shows(Home, $"docker exec sender {Whoami}", Nat[Edge].Address);
        await Shell(Edge, $"iptables -I {Rule}");
        Afterwards(() => Shell(Edge, $"iptables -D {Rule}"));

        await Shell(Home, $"! docker exec sender curl -m 1 {Outside}:29");

        string row = await Shows(Edge, $"meshnet policy ls | grep {Nat[Home].Name}", $"tcp/29 to {Outside}");
        Assert.DoesNotContain("tcp/80 ", row, StringComparison.Ordinal);
        await Shows(Edge, "meshnet status", "[exit-host-drops]");
        await Shows(Home, $"! meshnet trace sender {Outside}:29 2>&1", $"the firewall of {Nat[Edge].Name}");
    }

    [LongFact]
    public async Task A_label_holds_from_the_first_packet_after_a_boot()
    {
        const string Results = "docker logs job | xargs";
        Afterwards(() => Nat[Home].Docker("rm", "-f", "job"));
        await Shell(Home, $"""
            docker run -d --name job --restart always --network {NatLab.Network} -l meshnet.egress=none lab \
              sh -c 'ping -c 1 -W 1 {Router} >/dev/null; echo $?; sleep 1000'
            """);
        await Shows(Home, Results, "1");

        await Nat.Run("crash", Home);
        await Nat.Run("boot", Home);

        await Shows(Home, Results, "1 1");
    }

    [LongFact]
    public async Task With_our_gateway_a_container_has_egress_and_its_list_after_a_boot()
    {
        Afterwards(() => Restart(Home, "egress.gateway = docker"));
        await Restart(Home, "egress.gateway = meshnet");
        string[] options = ["--network", NatLab.Network, "--restart", "always"];
        await Serve(Home, "free", options);
        await Serve(Home, "bound", [.. options, "-l", "meshnet.egress=outside.example"]);

        await Nat.Run("crash", Home);
        await Nat.Run("boot", Home);

        await Shows(Home, $"docker exec free ping -c 1 -W 1 {Router}", "1 packets received");
        await Shows(Home, "docker exec bound curl -sS -m 3 outside.example", "hello from outside");
        Assert.False((await Nat[Home].In("bound", "ping", "-c", "1", "-W", "1", Router)).Ok);
    }

    /// <summary>dockerd keeps running: while it hangs, external names fail on its bridge too.</summary>
    [LongFact]
    public async Task A_networks_list_lets_names_resolve_if_the_daemon_restarts_without_dockers_api()
    {
        await Nat.CreateNetwork(Home, "listed", "-o", "egress=internet");
        await Serve(Home, "app", "--network", "listed");
        string process = await Shell(Home, "docker inspect -f '{{.State.Pid}}' app");
        await Shell(Home, "mv /run/docker.sock /run/docker.away");
        try
        {
            await Nat.Run("stop", Home, "meshnet");
            await Nat.Run("start", Home, "meshnet");

            await Shows(Home, $"nsenter -n -t {process} dig +short @127.0.0.11 outside.example", "203.0.113.10");
        }
        finally
        {
            await Shell(Home, "mv /run/docker.away /run/docker.sock");
        }
    }

    [LongFact]
    public async Task The_suggestion_for_a_job_that_has_ended_keeps_its_exit_host()
    {
        await Offer(Edge, "internet");
        string entry = $"internet@{Nat[Edge].Name}";
        string options = $"--name nightly --network {NatLab.Network} -l meshnet.watch=true -l meshnet.egress={entry}";
        await Shows(Home, $"docker run --rm {options} lab {Whoami}", Nat[Edge].Address);

        await Shows(Home, "meshnet policy suggest", $"what was seen: meshnet.egress: '{entry} tcp/80'");
        await Shows(Home, "meshnet policy suggest", $"  meshnet.egress: '{entry}'");
    }

    [LongFact]
    public async Task A_container_reaches_the_lan_of_another_site_through_a_relay()
    {
        await Offer(Home, "internet, 192.168.1.0/24");
        await Serve(Home, "there", "-p", "8081:80");
        await Serve(Office, "here", "-p", "8081:80");
        string list = $"meshnet.egress=internet, 192.168.1.0/24@{Nat[Home].Name}, internet@{Nat[Home].Name} 26 udp/26";
        await Serve(Office, "backup", "--network", NatLab.Network, "-l", list);
        await Nat.HasPath(Home, Office, "relayed");

        await Shows(Office, "docker exec backup curl -sS -m 2 192.168.1.10:8081", "there");
        await Shell(Office, "docker exec backup curl -sS -m 20 -o /dev/null 192.168.1.10:8081/big");
        await Shell(Office, $"docker exec backup ping -c 1 -W 3 {Router}");
        await Shows(Office, $"docker exec backup {Whoami}", await Shell(Office, Whoami));
        using IngressFlows flows = await OpenFlows(Office, "backup", 26);
    }

    [LongFact]
    public async Task New_connections_take_the_second_exit_host_while_the_first_is_dead()
    {
        await Offer(Edge, "internet");
        await Offer(Home, "internet, 192.168.1.0/24");
        string list = $"meshnet.egress=internet@{Nat[Home].Name}+{Nat[Edge].Name}";
        await Serve(Office, "feed", "--network", NatLab.Network, "-l", list);
        await Shows(Office, $"docker exec feed {Whoami}", await Shell(Home, Whoami));
        using IngressFlows flows = await OpenFlows(Office, "feed", 27);

        await KillDaemon(Home);

        await Shows(Office, $"docker exec feed {Whoami}", Nat[Edge].Address);
        await Shows(Office, "meshnet status --json || true", "exit-host-replaced");
        await flows.Carry();
    }

    [LongFact]
    public async Task What_cannot_be_enforced_or_served_is_a_problem()
    {
        await Serve(Edge, "typo", "--network", NatLab.Network, "-l", "meshnet.egress=internet, example");
        await Serve(Edge, "lost", "--network", NatLab.Network, "-l", $"meshnet.egress=internet@{Nat[Office].Name}");
        await IsRefused(Edge, "typo", Outside);
        await IsRefused(Edge, "lost", Outside);
        await Serve(Edge, "half", "--network", NatLab.Network, "-l", "meshnet.allow=tcp/80, form:web");
        await Shows(Edge, "meshnet policy ls | grep half", "tcp/80 (invalid label");
        await Shows(Edge, "meshnet policy ls | grep typo", "none (invalid label");
        await Shell(Edge, "meshnet policy ls | grep lost | grep -v invalid");

        await Shell(Edge, "docker network connect bridge typo");

        await Shows(Edge, "meshnet status --json || true", "egress-list-invalid");
        await Shows(Edge, "meshnet status --json || true", "exit-host-unusable");
        await Shows(Edge, $"docker exec typo {Whoami} 2>&1 || true", "(7)");
        (await Nat[Edge].MeshNet("trace", "typo", $"{Outside}:80")).Complains("egress-denied");

        Afterwards(() => Nat[Edge].Docker("rm", "-f", "apart"));
        await Shell(Edge, "docker run -d --name apart --network host -l meshnet.egress=none lab sleep 1000");
        await Shows(Edge, "meshnet status || true", "container apart can bypass");
        await Restart(Edge, "driver.policy = enforce");
        await Shows(Edge, "meshnet status || true", "container apart can bypass");
    }

    [LongFact]
    public async Task A_dry_run_lists_what_it_would_refuse()
    {
        await Serve(Edge, "trial", "--network", NatLab.Network, "-l", "meshnet.egress=none");
        await IsRefused(Edge, "trial", $"{Outside}:81");
        Afterwards(() => Restart(Edge, "driver.policy = enforce"));

        await Restart(Edge, "driver.policy = dry-run");

        await Shows(Edge, $"docker exec trial {Whoami}", Nat[Edge].Address);
        await Shows(Edge, "meshnet policy ls", $"tcp/80 to {Outside}");
        await Shows(Edge, $"meshnet trace trial {Outside}:80", "it works");
        await Shows(Edge, $"! meshnet policy explain trial {Outside}:80 2>&1", "dry run");
        await Shows(Edge, "meshnet status", "policy-dry-run");
        await Serve(Edge, "closed", "--network", NatLab.Network, "-l", "meshnet.allow=81");
        await Shows(Home, "! meshnet policy explain trial closed:80 2>&1", "dry run");
        await Shows(Edge, "meshnet trace trial closed", "denies pings from trial");
        await Shows(Edge, "meshnet trace trial closed:80", "dry run");
        await Serve(Edge, "allowing", "--network", NatLab.Network, "-l", "meshnet.allow=80");
        Assert.DoesNotContain("dry run", await Shows(Edge, "meshnet trace trial allowing:80", "it works"));
    }

    [LongFact]
    public async Task A_list_applies_after_each_disconnect_from_another_drivers_network()
    {
        await Serve(Edge, "moved", "--network", NatLab.Network, "-l", "meshnet.egress=none");
        for (int round = 0; round < 3; round++)
        {
            await Shell(Edge, "docker network connect bridge moved; docker network disconnect bridge moved");
            await Shows(Edge, $"docker exec moved {Whoami} 2>&1 || true", "(7)");
        }

        await Shows(Edge, "meshnet policy ls", $"tcp/80 to {Outside}");
    }

    [LongFact]
    public async Task The_oracle_detects_a_table_that_is_left_over()
    {
        await KillDaemon(Edge);
        await Shell(Edge, "nft add table netdev meshnet_egress_9999");

        Assert.Contains("meshnet_egress_9999", await EgressOracle.FindLeftOvers(Nat[Edge]), StringComparison.Ordinal);
    }

    protected override Task CheckLeftOvers() => EgressOracle.Agrees(Nat.Lab.Hosts);

    private async Task<IngressFlows> OpenFlows(int host, string container, int port) => await IngressFlows.Open(
        await Nat[host].NetworkNamespaceOf(container), Nat.Lab.OutsideNamespace, new(IPAddress.Parse(Outside), port));

    private Task Offer(int host, string destinations) => Restart(host, $"egress.exit-for = [\"{destinations}\"]");

    private Task Serve(int host, string name, params string[] options)
    {
        Afterwards(() => Nat[host].Docker("rm", "-f", name));
        return Nat.Serve(host, name, options);
    }

    /// <summary>curl's error 7 is a refusal, whereas a timeout would be 28.</summary>
    private async Task IsRefused(int host, string container, string server) =>
        (await Nat[host].In(container, "curl", "-sS", "-m", "3", server)).Complains("(7)");

    private async Task<string> Shell(int host, string script) => (await Nat[host].Exec("sh", "-ec", script)).Output;

    private Task<string> Shows(int host, string script, string text) => Eventually.Prints(
        $"'{script}' prints '{text}'",
        () => Nat[host].Exec("sh", "-ec", script),
        output => output.Contains(text, StringComparison.Ordinal),
        NatLab.Timeout);
}
