namespace MeshNet.Lab.Tests.Nat;

/// <summary>Meshes that are put together in any order, and whose hosts move. Each test has a lab of its own.</summary>
[Trait("Category", "Lab")]
public sealed class GrowingMeshTests
{
    private const string Name = "hub.example";

    [LongFact]
    public async Task Sites_find_the_only_open_host_at_its_new_address_by_its_name_or_when_told()
    {
        await using NatLab nat = await Blank(3, "--site", "home=2", "--site", "office=3");
        await Resolves(nat[2], nat[1].Address);
        string token = await Init(nat[1]);
        _ = (await Join(nat[2], token, Name)).Output;
        _ = (await Join(nat[3], token, nat[1].Address)).Output;
        await nat.StartServers();
        await nat.AllTalk();

        await Shell(nat[1], "ip -4 address flush dev eth0; ip address add 192.0.2.77/24 dev eth0; ip route add default via 192.0.2.1");
        await Resolves(nat[2], "192.0.2.77");

        await nat.Talk(1, 2);
        await Eventually.Prints("status suggests a join", () => nat[3].MeshNet("status"), text => text.Contains("meshnet join ADDRESS", StringComparison.Ordinal), NatLab.Timeout);
        string answer = (await nat[3].MeshNet("join", "192.0.2.77")).Output;
        Assert.Contains("calling 192.0.2.77", answer, StringComparison.Ordinal);
        await nat.AllTalk();
    }

    [LongFact]
    public async Task The_only_open_host_says_what_to_run_when_it_starts_at_a_new_address()
    {
        await using NatLab nat = new(2, "--site", "home=2");
        await nat.Start();
        await nat.Talk(1, 2);

        await nat.Run("stop", 1, LabHost.MeshNetDaemon);
        await Shell(nat[1], "ip -4 address flush dev eth0; ip address add 192.0.2.77/24 dev eth0");
        await Shell(nat[1], "ip route add default via 192.0.2.1");
        await nat.Run("start", 1, LabHost.MeshNetDaemon);

        const string Command = "meshnet join 192.0.2.77:7947";
        await Eventually.Prints(
            "the server names the command",
            () => nat[1].MeshNet("status"),
            text => text.Contains($"run '{Command}' there", StringComparison.Ordinal),
            NatLab.Timeout);
        await Shell(nat[2], Command);
        await nat.Talk(1, 2);
    }

    [LongFact]
    public async Task A_home_server_with_dynamic_dns_takes_in_a_neighbour_and_follows_its_name()
    {
        await using NatLab nat = await Blank(3, "--site", "home=2,3");
        foreach (int port in (int[])[7947, 7948, 7949])
        {
            await nat.Run("site", "home", "forward", 2, port);
        }

        _ = (await nat.Lab.Script("exec", ["home", "nft", """
            add rule inet firewall forwarded ip daddr 192.168.1.10 tcp dport 7947 accept; add rule ip translation forwarded iifname wan tcp dport 7947 dnat to 192.168.1.10
            """])).Output;
        await PublishAddress();
        CommandResult init = await nat[2].MeshNet("init", "--advertise-external", Name);
        Assert.EndsWith($" {Name}", init.Stdout.Trim(), StringComparison.Ordinal);
        Assert.Contains("in place of 192.168.1.10", init.Stderr, StringComparison.Ordinal);
        _ = (await Join(nat[3], init.Stdout, "192.168.1.10")).Output;
        _ = (await Join(nat[1], init.Stdout, Name)).Output;
        await nat.StartServers();
        await nat.AllTalk();

        await nat.Run("stop", 2, LabHost.MeshNetDaemon);
        await nat.Run("start", 2, LabHost.MeshNetDaemon);
        await nat.Run("site", "home", "readdress");
        await PublishAddress();

        await nat.AllTalk();
        await Eventually.Prints(
            "a client's endpoint is the name",
            () => nat[2].MeshNet("client", "add", "phone", "--network", NatLab.Network),
            file => file.Contains($"Endpoint = {Name}:7950", StringComparison.Ordinal));

        async Task PublishAddress()
        {
            string address = (await nat.Lab.Script("site", ["home", "address"])).Output;
            await Task.WhenAll(Resolves(nat[1], address), Resolves(nat[2], address));
        }
    }

    [LongFact]
    public async Task A_mesh_made_at_home_takes_in_a_server_by_the_command_that_the_failed_join_names()
    {
        await using NatLab nat = await Blank(2, "--site", "home=2");
        string token = await Init(nat[2]), home = (await nat.Lab.Script("site", ["home", "address"])).Output;
        await nat.Run("site", "home", "forget");

        (await Join(nat[1], token, home)).Complains("--wait", $"run 'meshnet join {nat[1].Address}' there");
        Task<CommandResult> waiting = Join(nat[1], token, "--wait", "90s", home);
        _ = (await nat[2].MeshNet("join", nat[1].Address)).Output;

        _ = (await waiting).Output;
        await nat.StartServers();
        await nat.Talk(1, 2);
    }

    [LongFact]
    public Task A_reinstalled_server_rejoins_the_one_host_that_is_left() => ReplaceServer(2, "--site", "home=2");

    [LongFact]
    public Task A_reinstalled_server_brings_back_a_site_that_missed_the_lockout() =>
        ReplaceServer(3, "--site", "home=2", "--site", "office=3");

    [LongTheory]
    [InlineData("home=2,3", "192.168.1.10")]
    [InlineData("home:firewall=2,3", "198.18.1.10")]
    public async Task A_restored_server_rejoins_hosts_that_never_joined_through_it(string site, string founder)
    {
        const string Store = "/var/lib/meshnet";
        await using NatLab nat = await Blank(3, "--site", site);
        string token = await Init(nat[2]);
        _ = (await Join(nat[3], token, founder)).Output;
        Task<CommandResult> waiting = Join(nat[1], token, "--wait", "90s", founder);
        await Shell(nat[2], $"meshnet join {nat[1].Address}");
        _ = (await waiting).Output;
        await nat.StartServers();
        await nat.AllTalk();
        await WhileStopped($"cp -a {Store} /root/old");
        await nat.Serve(1, "later", "--network", NatLab.Network);
        await nat.Fetches(3, "c3", "later");

        // Only this host has ever been told the server's address.
        await nat.Run("stop", 2, LabHost.MeshNetDaemon);
        await WhileStopped($"docker kill later; rm -r {Store}/*; cp -a /root/old/. {Store}");
        await Eventually.Prints(
            "the server has a new id",
            () => nat[3].MeshNet("status"),
            text => text.Contains($"run 'meshnet rejoin' on {nat[1].Name}", StringComparison.Ordinal),
            NatLab.Timeout);

        await nat.Run("start", 2, LabHost.MeshNetDaemon);
        await nat.Sees(1, 2, "alive", row => row.Status == "alive");
        Assert.StartsWith("calling", (await nat[1].MeshNet("join", founder)).Output, StringComparison.Ordinal);
        await Shell(nat[1], "meshnet rejoin");
        await nat.AllTalk();

        async Task WhileStopped(string script)
        {
            await nat.Run("stop", 1, LabHost.MeshNetDaemon);
            await Shell(nat[1], script);
            await nat.Run("start", 1, LabHost.MeshNetDaemon);
        }
    }

    [LongFact]
    public async Task A_host_behind_nat_follows_its_default_route_to_another_card()
    {
        await using NatLab nat = new(2, "--site", "home=2");
        await nat.Start();
        await nat.Talk(1, 2);

        await Shell(nat[2], "ip link add wlan0 link eth0 type macvlan; ip link set wlan0 up");
        await MoveTo("wlan0", "eth0", "192.168.1.50");
        await Follows("192.168.1.50");
        await nat.Run("stop", 2, LabHost.MeshNetDaemon);
        await MoveTo("eth0", "wlan0", "192.168.1.60");
        await nat.Run("start", 2, LabHost.MeshNetDaemon);
        await Follows("192.168.1.60");

        Task MoveTo(string card, string former, string address) =>
            Shell(nat[2], $"ip -4 address flush dev {former}; ip address add {address}/24 dev {card}; ip route replace default via 192.168.1.1 dev {card}");

        async Task Follows(string address)
        {
            await Eventually.Prints(
                $"the host is at {address} and has no problem", () => nat[2].MeshNet("status"),
                text => text.Contains(address, StringComparison.Ordinal) && !text.Contains("problem:", StringComparison.Ordinal), NatLab.Timeout);
            await nat.Talk(1, 2);
        }
    }

    [LongFact]
    public async Task A_host_with_only_ipv6_joins_through_one_with_both_and_reaches_one_with_only_ipv4()
    {
        await using NatLab nat = await Blank(3, "--underlay", "both");
        await Shell(nat[2], "ip -6 address flush dev eth0");
        await Shell(nat[3], "ip -4 address flush dev eth0");
        string token = await Init(nat[1]);
        _ = (await Join(nat[2], token, nat[1].Address)).Output;

        CommandResult join = await Join(nat[3], token, "fd00:205::10");

        Assert.Contains("this host uses IPv6 and the mesh IPv4", join.Output + join.Stderr, StringComparison.Ordinal);
        await nat.StartServers();
        await nat.AllTalk();
        Assert.Equal(1, await nat.RelayOf(3, 2));
        await Task.WhenAll(nat.CarriesLargePackets(2, 3), nat.CarriesLargePackets(3, 1));
        foreach (int host in (int[])[3, 1])
        {
            await nat.Run("stop", host, LabHost.MeshNetDaemon);
            await nat.Run("start", host, LabHost.MeshNetDaemon);
        }

        await nat.Serve(3, "later", "--network", NatLab.Network);
        await nat.Fetches(2, "c2", "later");
        await Task.WhenAll(nat.Lab.Hosts.Select(host => Eventually.Prints(
            $"{host.Name} has no problem", () => host.MeshNet("status"), text => !text.Contains("problem:", StringComparison.Ordinal), NatLab.Timeout)));
    }

    [LongFact]
    public async Task A_join_that_fails_says_what_is_blocked_and_where()
    {
        await using NatLab nat = await Blank(2);
        string token = await Init(nat[1]);

        await Drops(nat[1], "input", "udp dport 7947 drop");
        (await Join(nat[2], token, nat[1].Address)).Complains("UDP does not");
        await Drops(nat[1], "input", "tcp dport 7947 reject with tcp reset");
        (await Join(nat[2], token, nat[1].Address)).Complains("is refused");
        (await Join(nat[2], token, "2001:db8:77::1")).Complains("an IPv6 address");

        static Task Drops(LabHost host, string hook, string rule) =>
            Shell(host, $"nft 'add table inet test; add chain inet test {hook} {{ type filter hook {hook} priority 0; }}; add rule inet test {hook} {rule}'");
    }

    [LongFact]
    public async Task A_mesh_that_is_created_under_a_full_tunnel_can_be_joined_from_the_lan()
    {
        await using NatLab nat = await Blank(2);
        _ = (await nat.Lab.Script("neighbour", ["1", "start", "vpn"])).Output;

        string line = (await nat[1].MeshNet("init")).Output;

        Assert.EndsWith($" {nat[1].Address}", line, StringComparison.Ordinal);
        await Shell(nat[2], line);
    }

    [LongFact]
    public async Task A_server_that_is_renamed_opens_the_ports_of_its_new_name()
    {
        await using NatLab nat = new(2, "--site", "home=2");
        await nat.Start();
        await nat.Serve(2, "shop", "--network", NatLab.Network, "-l", "meshnet.ingress=8000:80@edge");

        await nat.Run("stop", 1, LabHost.MeshNetDaemon);
        await Shell(nat[1], "echo 'meshnet.host-name = Edge.example.org' >>/etc/meshnet/meshnet.conf");
        await nat.Run("start", 1, LabHost.MeshNetDaemon);

        await Eventually.Prints(
            "the ingress port is open",
            () => nat.Lab.Script("exec", ["outside", "curl", "-sS", "-m", "2", $"http://{nat[1].Address}:8000"]),
            page => page == "shop",
            NatLab.Timeout);
        (await nat[2].MeshNet("node", "rm", "edge")).Complains("Edge.example.org", "is reachable");
    }

    /// <summary>Follows docs/operations/replace-a-server.md.</summary>
    private static async Task ReplaceServer(int hosts, params string[] sites)
    {
        await using NatLab nat = new(hosts, sites);
        await nat.Start();
        await nat.Serve(
            hosts, "shop", "--network", NatLab.Network, "-l", "meshnet.service=shop",
            "-l", nat.IngressOnAllHosts("8000:80/tcp"));
        await nat.AllTalk();
        string lost = (await nat[1].Exec("sh", "-c", "meshnet key status | awk '$2 == \"docker-node1\" { print $1 }'")).Output;
        await nat.Run("stop", 1, LabHost.MeshNetDaemon);
        await Shell(nat[1], "meshnet reset --force");
        await nat.Run("start", 1, LabHost.MeshNetDaemon);
        await Shell(nat[1], "docker rm -f c1");

        await Shell(nat[2], $"meshnet node rm {nat[1].Name} --force");
        string line = (await nat[2].MeshNet("token")).Output;
        Task<CommandResult> waiting = nat[1].Exec(TimeSpan.FromMinutes(3), ["sh", "-c", $"{line} --wait 2m"]);
        await Shell(nat[2], $"meshnet join {nat[1].Address}");
        Assert.DoesNotContain("this host is behind", (await waiting).Output, StringComparison.Ordinal);
        await Shell(nat[hosts], $"meshnet join {nat[1].Address}");
        await nat.Sees(1, hosts, "directly", row => row.Path == "direct");
        // The removal needs the other site's vote, and the server sees that site before this host does.
        await nat.Sees(2, hosts, "alive", row => row.Status == "alive");
        await Shell(nat[2], $"meshnet node rm {lost} --assert-off");

        await Eventually.Becomes("the network is back", nat[1].Networks, all => all.Contains(NatLab.Network), NatLab.Timeout);
        await nat.Serve(1, "c1", "--network", NatLab.Network);
        await nat.AllTalk();
        await Eventually.Prints(
            "the ingress port is back",
            () => nat.Lab.Script("exec", ["outside", "curl", "-sS", "-m", "2", $"http://{nat[1].Address}:8000"]),
            page => page == "shop",
            NatLab.Timeout);
    }

    /// <summary>A lab whose daemons run, and are in no mesh.</summary>
    private static async Task<NatLab> Blank(int hosts, params string[] options)
    {
        NatLab nat = new(hosts, options);
        try
        {
            await nat.Lab.InitializeAsync();
            await Task.WhenAll(nat.Lab.Hosts.Select(async host =>
            {
                await nat.Run("stop", host.Number, LabHost.MeshNetDaemon);
                _ = (await host.MeshNet("reset", "--force")).Output;
                await nat.Run("start", host.Number, LabHost.MeshNetDaemon);
            }));
            return nat;
        }
        catch
        {
            await nat.DisposeAsync();
            throw;
        }
    }

    private static async Task<string> Init(LabHost host) => (await host.MeshNet("init")).Output;

    private static Task<CommandResult> Join(LabHost host, string token, params string[] arguments) =>
        host.Exec(TimeSpan.FromMinutes(3), ["meshnet", "join", "--token", "-", .. arguments], token);

    private static Task Resolves(LabHost host, string address) => Shell(host, $"hosts=$(grep -v {Name} /etc/hosts); printf '%s\\n' \"$hosts\" '{address} {Name}' >/etc/hosts");

    private static async Task Shell(LabHost host, string script) => _ = (await host.Exec("sh", "-ec", script)).Output;
}
