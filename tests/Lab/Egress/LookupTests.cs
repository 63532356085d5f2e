using MeshNet.Lab.Tests.Nat;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Egress;

/// <summary>Egress lists restrict DNS. The outside DNS server's log shows which lookups left, and from where.</summary>
public sealed class LookupTests(LookupTests.Sites sites) : NatTest(sites), IClassFixture<LookupTests.Sites>
{
    private const int Exit = 1;
    private const int Home = 2;
    private const string Outside = "203.0.113.10";

    /// <summary>Asks for the name $1 in every way: as usual, by TCP, directly, and at Docker's real ports.</summary>
    private const string AskEverywhere = $$"""
        ask() { dig +short +tries=1 +time=1 "$@" & }
        ask $1; ask +tcp $1 TXT; ask @{{Outside}} $1; ask +tcp @{{Outside}} $1
        ports() { awk '$2 ~ /^0B00007F/ && $3 == "00000000:0000" { print substr($2, 10) }' /proc/net/$1; }
        for port in $(ports udp); do ask -p $((0x$port)) @127.0.0.11 $1; done
        for port in $(ports tcp); do ask +tcp -p $((0x$port)) @127.0.0.11 $1; done
        wait
        """;

    private int _names;

    public sealed class Sites() : SharedNatLab(2, "--site", "home=2");

    [Fact]
    public async Task Lookups_follow_the_list_and_its_exit_with_and_without_a_daemon()
    {
        await Nat.Set(Exit, "egress.exit-for = [\"internet tcp/80\"]");
        await Nat.Run("stop", Exit, LabHost.MeshNetDaemon);
        await Nat.Run("start", Exit, LabHost.MeshNetDaemon);
        await Serve("closed", "none");
        await Serve("listed", "outside.example tcp/80");
        await Serve("open", "internet");
        await Serve("stepped", $"{Outside} tcp/80, 192.168.1.1 udp/53");
        await Serve("hidden", $"internet@{Nat[Exit].Name}");
        await Shows("docker exec hidden curl -sS -m 3 outside.example/cgi-bin/address", Nat[Exit].Address);
        await Shows("docker exec hidden cat /etc/resolv.conf", "240.0.0.11");
        string home = (await Shell($"curl -sS {Outside}/cgi-bin/address")).Trim();

        await CheckLookups();
        await Shows("meshnet policy ls | grep closed", "lookup of secret");
        await Shows("meshnet status || true", $"--label 'meshnet.egress={Outside} udp/53'");
        await Shows("curl -s --unix-socket /run/meshnet/meshnet.sock localhost/metrics", "destination=\"secret");
        string open = await Shell("""
            for path in metrics meshnet/status meshnet/survey/problems 'meshnet/events?since=1d'; do
              curl -s -m 1 127.0.0.1:8558/$path || true
            done
            """);
        Assert.Contains("destination=\"hidden-", open, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"secret[-.\d]", open);
        await Shows("! meshnet policy explain closed outside.example:80 2>&1", "may not look the name up");
        await Shows("! meshnet trace closed outside.example:80 2>&1", "egress-denied");

        await KillDaemon(Home);
        await Shows("docker exec open dig +short +tries=1 +time=1 outside.example", Outside);
        await Shows("docker exec hidden dig +short +tries=1 +time=1 outside.example", Outside);
        await Shows("docker exec closed ping -c 1 -W 1 OPEN", "1 packets received");
        await CheckLookups();

        async Task CheckLookups()
        {
            string[] containers = ["closed", "listed", "open", "stepped", "hidden"];
            Assert.Equal(["", "", home, home, Nat[Exit].Address], await Task.WhenAll(containers.Select(SourcesOf)));
        }
    }

    [LongFact]
    public async Task A_container_keeps_its_neighbours_on_a_bridge_with_or_without_a_mesh_network()
    {
        Afterwards(() => Shell("docker rm -f db both apart plain; docker network rm local"));
        await Shell($"""
            docker network create local
            docker run -d --name db --network local lab httpd -f -h /var/www
            docker create --name both --network local -l meshnet.egress=none lab sleep 1000
            docker network connect {NatLab.Network} both
            docker start both
            docker run -d --name apart --network local -l 'meshnet.egress=outside.example tcp/80' lab sleep 1000
            docker run -d --name plain -l meshnet.egress=none lab sleep 1000
            """);

        await Shell("docker exec both curl -sS -m 5 db.local; docker exec apart curl -sS -m 5 db outside.example");
        Assert.Equal(["", "", ""], await Task.WhenAll(SourcesOf("both"), SourcesOf("apart"), SourcesOf("plain")));
        foreach (string network in new[] { NatLab.Network, "local", "bridge" })
        {
            await Shell($"! docker run --rm --network {network} -l meshnet.egress=none lab nslookup first.example.");
        }

        Assert.Equal("", SourcesInLog("first.example"));
    }

    [LongFact]
    public async Task A_list_restricts_the_lookups_of_a_labelled_container_and_of_one_with_its_own_server()
    {
        const string List = "meshnet.egress=outside.example tcp/80";
        Afterwards(() => Shell("docker rm -f labelled chosen"));
        await Shell($"""
            docker run -d --name labelled --network none -l meshnet.network={NatLab.Network} -l '{List}' lab sleep 1000
            docker run -d --name chosen --network {NatLab.Network} --dns {Outside} -l '{List}' lab sleep 1000
            """);

        await Shows("docker exec labelled curl -sS -m 3 outside.example", "hello from outside");
        await Shows("docker exec chosen curl -sS -m 3 outside.example", "hello from outside");
        Assert.Equal(["", ""], await Task.WhenAll(SourcesOf("labelled"), SourcesOf("chosen")));

        await KillDaemon(Home);
        Assert.Equal(["", ""], await Task.WhenAll(SourcesOf("labelled"), SourcesOf("chosen")));
    }

    [LongFact]
    public async Task An_answer_from_the_containers_own_server_opens_nothing()
    {
        const string Other = "203.0.113.11";
        _ = (await Nat.Lab.Outside("ip", "address", "add", $"{Other}/24", "dev", "eth0")).Output;
        Afterwards(() => Nat.Lab.Outside("ip", "address", "del", $"{Other}/24", "dev", "eth0"));
        await Serve("forger", "outside.example tcp/80, *.forged.example tcp/80", "--dns", "127.0.0.1");
        Afterwards(() => Shell("kill $(cat /run/forger.pid)"));
        await Shell($$$"""
            nsenter -n -t $(docker inspect -f '{{.State.Pid}}' forger) dnsmasq -C /dev/null -u root -R -h -z \
              -x /run/forger.pid -a 127.0.0.1 --address=/example/{{{Other}}}
            """);

        await Shows("docker exec forger dig +short www.forged.example", Other);
        await Shell("docker exec forger curl -sS -m 5 outside.example");

        (await Nat[Home].In("forger", "curl", "-sS", "-m", "3", Other)).Complains("(7)");
    }

    protected override Task CheckLeftOvers() => EgressOracle.Agrees(Nat.Lab.Hosts);

    /// <summary>The addresses from which a container's lookups of a new name reach the outside server.</summary>
    private async Task<string> SourcesOf(string container)
    {
        string name = $"secret{Interlocked.Increment(ref _names)}.{container}.example";
        _ = (await Nat[Home].In(container, "sh", "-c", AskEverywhere, "sh", name)).Output;
        return SourcesInLog(name);
    }

    private string SourcesInLog(string name) => string.Join(' ', File.ReadLines(Nat.Lab.DnsLog)
        .Where(line => line.Contains($" {name} from ", StringComparison.Ordinal))
        .Select(line => line.Split(' ')[^1])
        .Distinct());

    private Task Serve(string name, string list, params string[] options)
    {
        Afterwards(() => Nat[Home].Docker("rm", "-f", name));
        return Nat.Serve(Home, name, ["--network", NatLab.Network, "-l", $"meshnet.egress={list}", .. options]);
    }

    private async Task<string> Shell(string script) => (await Nat[Home].Exec("sh", "-ec", script)).Output;

    private Task<string> Shows(string script, string text) => Eventually.Prints(
        $"'{script}' prints '{text}'",
        () => Nat[Home].Exec("sh", "-ec", script),
        output => output.Contains(text, StringComparison.Ordinal),
        NatLab.Timeout);
}
