using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests;

/// <summary>A container whose <c>meshnet.allow</c> has an address accepts only those outsiders, by every way.</summary>
public sealed class OutsideRulesTests(OutsideRulesTests.Hosts hosts)
    : NatTest(hosts), IClassFixture<OutsideRulesTests.Hosts>
{
    private const string Friend = "203.0.113.10";
    private const string Stranger = "203.0.113.77";
    private const string Friend6 = "2001:db8:113::10";
    private const string Stranger6 = "2001:db8:113::77";
    private const string Allow = $"-l 'meshnet.allow=from:{Friend} tcp/80 udp/53, from:{Friend6}/127 80'";
    private const string Serve = "lab httpd -f -h /etc";

    public sealed class Hosts() : SharedNatLab(2, "--public", "--underlay", "both");

    [Fact]
    public async Task Every_way_in_admits_only_the_listed_clients_also_without_the_daemon_and_after_a_flush()
    {
        await AddClients();
        Afterwards(() => Shell(1, "docker rm -f two one labelled bridged shop both again; docker network rm pods"));
        await Nat.CreateNetwork(1, "single", "-o", "single-interface=true");
        await Shell(1, $"""
            docker run -d --name two --network {NatLab.Network} -p 8001:80 {Allow} {Serve}
            docker run -d --name one --network single -p 8002:80 {Allow} {Serve}
            docker run -d --name labelled --network none -l meshnet.network=single -l meshnet.publish=8003:80 \
              {Allow} {Serve}
            docker run -d --name bridged -p 8004:80 {Allow} {Serve}
            docker run -d --name shop --network {NatLab.Network} -l meshnet.ingress=8005:80 {Allow} {Serve}
            docker network create pods
            docker create --name both --network pods -p 8006:80 {Allow} {Serve}
            docker network connect {NatLab.Network} both
            docker start both
            docker run -d --name again -p 8007:80 {Allow} {Serve}
            """);
        string[] ipv4 = [.. Enumerable.Range(8001, 6).Select(port => $"192.0.2.10:{port}"), "192.0.2.11:8005"];
        string[] ipv6 = [.. ((string[])["10]:8001", "10]:8002", "10]:8004", "10]:8005", "11]:8005"]).Select(Ipv6)];

        await Task.WhenAll([.. ipv4.Select(at => Opens(Friend, at)), .. ipv6.Select(at => Opens(Friend6, at))]);
        Assert.Empty(await Open(Stranger, ipv4));
        Assert.Empty(await Open(Stranger6, ipv6));
        await Shell(1, "for port in $(seq 8001 8007); do curl -sSf -m 5 127.0.0.1:$port/hostname; done");
        await Shell(2, "curl -sSf -m 5 127.0.0.1:8005/hostname; curl -sSf -m 5 192.0.2.11:8005/hostname");
        await Shell(1, "for name in two one labelled bridged; do docker exec $name curl -sS -m 5 203.0.113.10; done");
        await Shell(1, "docker run --rm --network pods lab curl -sSf -m 5 both/hostname");
        string listing = await Shell(1, "meshnet policy ls");
        Assert.Matches($"two .*tcp/80 from {Stranger}", listing);
        Assert.Matches($"shop +ingress port 8005:80/tcp +from:{Friend} tcp/80", listing);
        Assert.Contains("may connect", await Shell(2, $"meshnet policy explain {Friend6} shop 80"));
        (await Nat[2].MeshNet("trace", Stranger, "two:80")).Complains($"denies 80/tcp from {Stranger}");

        await KillDaemon(1);
        Afterwards(() => Shell(1, "iptables-restore </run/saved"));
        Assert.Equal(ipv4, await Open(Friend, ipv4));
        Assert.Empty(await Open(Stranger, ipv4));
        await Shell(1, "docker restart -t 0 again");
        await Opens(Friend, "192.0.2.10:8007");
        Assert.Empty(await Open(Stranger, ["192.0.2.10:8007"]));
        Assert.Empty(await Open(Stranger6, [Ipv6("10]:8007")]));
        await Shell(1, "iptables-save >/run/saved; nft flush ruleset; iptables-restore </run/saved");
        Assert.Empty(await Open(Stranger, ipv4));
        Assert.Empty(await Open(Stranger6, ipv6));

        static string Ipv6(string end) => $"[2001:db8:205::{end}";
    }

    [Fact]
    public async Task A_containers_own_address_on_a_macvlan_or_a_routed_network_admits_only_the_listed_clients()
    {
        const string Subnet = "10.78.0.0/24";
        await AddClients();
        Afterwards(() => Shell(1, "docker rm -f lan routed; docker network rm lan office"));
        Afterwards(() => Nat.Lab.Router("ip", "route", "delete", Subnet));
        await Nat.CreateNetwork(1, "office", "-o", "mode=routed", "--subnet", Subnet);
        _ = (await Nat.Lab.Router("ip", "route", "replace", Subnet, "via", Nat[1].Address)).Output;
        await Shell(1, $"""
            docker network create -d macvlan -o parent=eth0 --subnet 192.0.2.0/24 \
              --gateway {Nat.Lab.SwitchAddress(1)} lan
            docker run -d --name lan --network lan --ip 192.0.2.99 {Allow} {Serve}
            docker run -d --name routed --network office --ip 10.78.0.99 {Allow} {Serve}
            """);
        string[] targets = ["192.0.2.99", "10.78.0.99"];

        await Task.WhenAll(targets.Select(at => Opens(Friend, at)));
        Assert.Empty(await Open(Stranger, targets));
        Assert.False((await Nat.Lab.Outside("ping", "-c", "1", "-W", "1", "-I", Friend, targets[1])).Ok);
        await Shell(1, "for name in lan routed; do docker exec $name curl -sS -m 5 203.0.113.10; done");
        Assert.Contains("may connect", await Shell(2, $"meshnet policy explain {Friend} routed 80"));
        (await Nat[2].MeshNet("trace", Stranger, "routed:80")).Complains($"denies 80/tcp from {Stranger}");

        await KillDaemon(1);
        Assert.Equal(targets, await Open(Friend, targets));
        Assert.Empty(await Open(Stranger, targets));
    }

    [Fact]
    public async Task No_datagram_of_a_stranger_arrives_while_a_container_starts()
    {
        await AddClients();
        Afterwards(() => Shell(2, "docker rm -f dns"));
        await Shell(2, $"docker create --name dns --network {NatLab.Network} -p 5300:53/udp {Allow} lab sleep 1000");
        using CancellationTokenSource end = new();
        Task flood = Flood(Stranger, end.Token);

        // The daemon sends datagrams in the container too, but only these come in fragments.
        const string Count = "docker exec dns awk '/^Ip: [0-9]/ { print $15 }' /proc/net/snmp";
        string counts = await Shell(2, $"for i in 1 2 3 4; do docker restart -t 0 dns >/dev/null; {Count}; done");
        Task control = Flood(Friend, end.Token);
        await Eventually.Prints("the friend's arrive", () => Nat[2].Exec("sh", "-c", Count), count => count != "0");

        await end.CancelAsync();
        await Task.WhenAll(flood, control);
        Assert.Equal("0\n0\n0\n0", counts);
    }

    /// <summary>Each datagram has a new port, so that conntrack remembers no decision about it.</summary>
    private async Task Flood(string source, CancellationToken end)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(4));
        for (int sent = 0; sent < 20_000 && !end.IsCancellationRequested; sent++)
        {
            using System.Net.Sockets.Socket client = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace);
            client.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
            client.SendTo(new byte[3000], IPEndPoint.Parse("192.0.2.11:5300"));
            await timer.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    private async Task AddClients() => _ = (await Nat.Lab.Outside("sh", "-ec", $"""
        ip address replace {Stranger}/24 dev eth0
        ip address replace {Stranger6}/64 dev eth0 nodad preferred_lft 0
        """)).Output;

    private Task<CommandResult> Visit(string source, string target) =>
        Nat.Lab.Outside("curl", "--noproxy", "*", "-sSf", "-m", "2", "--interface", source, $"{target}/hostname");

    private async Task Opens(string source, string target) => await Eventually.Becomes(
        $"{source} reaches {target}", () => Visit(source, target), one => one.Ok, NatLab.Timeout);

    private async Task<string[]> Open(string source, string[] targets)
    {
        CommandResult[] visits = await Task.WhenAll(targets.Select(target => Visit(source, target)));
        return [.. targets.Where((_, index) => visits[index].Ok)];
    }

    private async Task<string> Shell(int host, string script) => (await Nat[host].Exec("sh", "-ec", script)).Output;
}
