using MeshNet.Lab.Tests.Nat;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Egress;

/// <summary>An egress list holds on every kind of network, or the container sends nothing there (I19).</summary>
public sealed class OtherNetworkTests(OtherNetworkTests.Lan lan) : NatTest(lan), IClassFixture<OtherNetworkTests.Lan>
{
    private const string Router = "192.168.205.1";
    private const string Outside = "203.0.113.10";
    private const string Outside6 = "2001:db8:113::10";
    private const string Mesh = NatLab.Network;
    private const string Serve = "lab httpd -f -h /etc";
    private const string Create = "docker network create -d meshnet --ipam-driver meshnet";
    private const string Get = "curl -sS -m 5 -o /dev/null";

    /// <summary>The router counts the pings of this size, which no list of these tests allows.</summary>
    private const string Ping = "ping -q -s 749 -W 1";

    /// <summary>Pings from the container's first instruction on, and whenever it has a route.</summary>
    private const string Insist = $"lab sh -c 'while :; do {Ping} -i 0.01 -w 1 {Router}; usleep 10000; done'";

    public sealed class Lan() : SharedNatLab(2, "--underlay", "both");

    [Fact]
    public async Task A_list_holds_beside_and_on_a_bridge_where_the_container_keeps_its_neighbours()
    {
        await Watch();
        await Run(1, $"""
            docker network create --ipv6 --subnet fd00:77::/64 shop
            docker run -d --name db --network shop {Serve}
            docker run -d --name free --network shop {Serve}
            docker create --name both --network shop -p 8080:80 -l meshnet.egress=internet {Serve}
            docker network connect {Mesh} both
            docker start both
            docker run -d --name apart --network shop -l meshnet.egress=outside.example {Serve}
            docker run -d --name closed --network shop -l meshnet.egress=none {Serve}
            docker run -d --name plain -l meshnet.egress=internet {Serve}
            """);

        foreach (string name in (string[])["both", "apart", "closed"])
        {
            await Run(1, $"docker exec {name} sh -ec '{Get} -4 db/hostname; {Get} -6 db/hostname'");
            await Run(1, $"docker exec db {Get} {name}/hostname");
        }

        await Run(1, $"for name in both apart plain; do docker exec $name {Get} outside.example; done");
        await Run(1, $"docker exec both {Get} c2; docker exec free ping -c 1 -W 3 {Router}");
        await Run(2, $"{Get} {Nat[1].Address}:8080/hostname");
        await Run(1, $"for name in both apart closed plain; do docker exec $name {Ping} -c 1 {Router} || :; done");
        await Run(1, $"! docker exec closed {Ping} -c 1 {Outside6}");
        await IsRefused("closed", $"{Nat[1].Address}:8080");
        await IsRefused("closed", Outside);
        Assert.Contains("NXDOMAIN", await Run(1, "docker exec closed dig outside.example"), StringComparison.Ordinal);
        await Shows(1, "meshnet status", $"--label 'meshnet.egress=internet, {Router}'");

        await KillDaemon(1);
        await Run(1, $"docker exec both {Get} {Outside}; docker exec apart {Get} {Outside}");
        await Shows(1, $"docker exec closed {Get} db/hostname && echo found", "found");
        await Run(1, "! docker exec closed getent hosts outside.example");
        await Run(1, $"! docker exec both {Ping} -c 1 {Router}");
        await NothingEscaped();
    }

    [LongFact]
    public async Task No_packet_escapes_at_a_start_a_connect_or_a_boot()
    {
        await Watch();
        await Run(1, $"""
            docker network create shop
            docker network create -d macvlan -o parent=eth0 --subnet 192.168.205.0/24 --ip-range 192.168.205.128/28 lan
            {Create} -o egress=none jail
            docker run -d --name plain --restart always -l meshnet.egress=none {Insist}
            docker run -d --name apart --restart always --network shop -l meshnet.egress=none {Insist}
            docker run -d --name direct --restart always --network lan -l meshnet.egress=internet {Insist}
            docker create --name both --restart always --network shop {Insist}
            docker network connect jail both
            docker start both
            docker run -d --name later --network jail {Insist}
            for network in shop lan bridge; do docker network connect $network later; done
            for network in shop lan bridge; do docker network disconnect $network later; done
            docker network connect {Mesh} apart
            docker restart -t 0 plain both
            """);
        await Shows(1, $"docker exec apart {Get} c2 && echo found", "found");
        await Shows(1, "meshnet status || true", "container direct gets less than its egress list allows");
        await NothingEscaped();

        await Nat.Run("crash", 1);
        await Nat.Run("boot", 1);

        await Shows(1, "docker ps -f name=plain -f name=apart -f name=direct -f name=both -q | wc -l", "4");
        await Shows(1, $"docker exec plain {Get} {Outside} 2>&1 || true", "(7)");
        await Run(1, "docker start c1");
        await NothingEscaped();
    }

    [LongFact]
    public async Task A_list_holds_on_a_routed_network_and_on_a_restored_link()
    {
        await Watch();
        await Run(1, $"""
            {Create} --subnet 10.80.0.0/24 -o mode=routed office
            {Create} -o single-interface=true -o egress=none single
            docker run -d --name routed --network office --ip 10.80.0.9 --cap-add NET_ADMIN \
              -l meshnet.egress=internet {Serve}
            docker run -d --name free --network office --ip 10.80.0.8 {Serve}
            docker run -d --name one --network single {Insist}
            docker run -d --name labelled --network none -l meshnet.network=single {Insist}
            """);
        await Run(1, $"docker exec routed {Get} {Outside}; docker exec routed {Get} free/hostname");
        await Shows(1, $"{Get} 10.80.0.9/hostname && {Get} 10.80.0.8/hostname && echo found", "found");

        await Run(1, $"docker exec routed ip route add {Router} via 10.80.0.1");
        await Run(1, $"! docker exec routed {Ping} -c 1 {Router}");
        await Run(1, $"docker exec free ping -c 1 -W 3 {Nat[1].Address}");
        const string Ports = "ip -o link show master mn_gwbridge | cut -d: -f2 | cut -d@ -f1";
        string before = await Run(1, Ports);
        await Run(1, $"for port in $({Ports}); do ip link delete $port; done");

        await Shows(1, $"test $({Ports} | wc -l) = {before.Split('\n').Length} && echo restored", "restored");
        await Shows(1, $"docker exec one {Get} {Outside} 2>&1 || true", "(7)");
        await NothingEscaped();
    }

    [LongFact]
    public async Task A_container_without_its_link_does_not_send_through_a_neighbours()
    {
        await Watch();
        await Run(1, $"""
            {Create} -o single-interface=true --ipv6 pair
            docker run -d --name closed --network pair -l meshnet.egress=none {Serve}
            """);
        string link = await Run(1, "ls /sys/class/net/mn_gwbridge/brif");
        await Run(1, $"docker run -d --name free --network pair {Serve}; docker exec free {Get} {Outside}");

        await KillDaemon(1);
        await Run(1, $"ip link delete {link}");
        await Run(1, $"for to in {Router} {Outside6}; do docker exec closed {Ping} -c 1 $to || :; done");

        await Run(1, $"docker exec free {Get} {Outside}");
        await NothingEscaped();
    }

    [LongFact]
    public async Task A_flush_of_one_family_opens_nothing_without_a_daemon()
    {
        await Watch();
        await Run(1, $"""
            {Create} -o single-interface=true -o egress=none flushed
            docker run -d --name one --network flushed {Insist}
            docker run -d --name two --network {Mesh} -l meshnet.egress=none {Insist}
            docker run -d --name plain -l meshnet.egress=none {Insist}
            """);
        await Shows(1, $"docker exec plain {Get} {Outside} 2>&1 || true", "(7)");

        await KillDaemon(1);
        await Run(1, "nft flush ruleset inet");

        foreach (string name in (string[])["one", "two", "plain"])
        {
            await Run(1, $"! docker exec {name} ping -c 1 -W 1 {Nat[1].Address}");
        }

        await NothingEscaped();
    }

    [LongFact]
    public async Task A_new_containers_list_and_policy_hold_while_Dockers_API_does_not_answer()
    {
        const string Docker = "docker -H unix:///run/docker.away";
        await Watch();
        await Run(1, $"{Create} --subnet 10.72.0.0/24 busy; docker run -d --name stranger --network busy {Serve}");
        await Run(1, "mv /run/docker.sock /run/docker.away");
        try
        {
            await Nat.Run("stop", 1, LabHost.MeshNetDaemon);
            await Nat.Run("start", 1, LabHost.MeshNetDaemon);
            await Run(1, $"""
                {Docker} run -d --name listed --network busy -l meshnet.egress=internet {Insist}
                {Docker} run -d --name plain -l meshnet.egress=internet {Insist}
                {Docker} run -d --name db --network busy --ip 10.72.0.50 -l meshnet.allow=80 {Serve}
                {Docker} run -d --name free --network busy --ip 10.72.0.51 {Serve}
                """);
            await Shows(1, $"{Docker} exec stranger {Get} 10.72.0.51/hostname && echo found", "found");
            await Run(1, $"! {Docker} exec stranger ping -c 2 -W 1 10.72.0.50");
        }
        finally
        {
            await Run(1, "mv /run/docker.away /run/docker.sock");
        }

        await Shows(1, $"docker exec stranger {Get} 10.72.0.50/hostname && echo found", "found");
        await Shows(1, $"docker exec listed {Get} {Outside} && echo found", "found");
        await Shows(1, $"docker exec plain {Get} {Outside} && echo found", "found");
        await NothingEscaped();
    }

    [LongFact]
    public async Task A_list_closes_a_host_that_exposes_the_network()
    {
        await Watch();
        await Run(2, $"""
            {Create} --subnet 10.71.0.0/24 yard
            docker run -d --name closed --network yard --ip 10.71.0.20 -l meshnet.egress=internet {Serve}
            docker run -d --name listed --network yard -l 'meshnet.egress=10.71.0.9 tcp/8099' {Serve}
            docker run -d --name free --network yard {Serve}
            """);
        Afterwards(() => Run(1, "meshnet network unexpose yard"));
        await Run(1, "docker run -d --name service --network host lab httpd -f -p 8099 -h /etc");
        await Shows(1, "meshnet network expose yard --ip 10.71.0.9", "10.71.0.9");

        await Shows(1, $"{Get} 10.71.0.20/hostname && echo found", "found");
        await Shows(2, $"docker exec free {Get} 10.71.0.9:8099/hostname && echo found", "found");
        await Run(2, $"docker exec listed {Get} 10.71.0.9:8099/hostname");
        await Run(2, "! docker exec listed ping -c 1 -W 1 10.71.0.9");
        await Run(2, "! docker exec closed curl -s -m 1 10.71.0.9:8099/hostname");
        await Shows(1, "meshnet status", "container closed refused 10.71.0.9 tcp/8099");
    }

    protected override Task CheckLeftOvers() => EgressOracle.Agrees(Nat.Lab.Hosts);

    /// <summary>Starts the router's count, and has the test's containers and networks removed afterwards.</summary>
    private async Task Watch()
    {
        Afterwards(() => Task.WhenAll(Nat.Lab.Hosts.Select(host => Run(host.Number, $"""
            docker ps -a --format '{"{{.Names}}"}' | grep -vx 'c[12]' | xargs -r docker rm -f
            docker network rm shop lan || true
            """))));
        await Nat.Run("exec", "switch", "nft", """
            table inet tap; delete table inet tap
            table inet tap {
                counter escaped { }
                chain in {
                    type filter hook prerouting priority raw
                    icmp type echo-request ip length 777 counter name escaped
                    icmpv6 type echo-request ip6 length 757 counter name escaped
                }
            }
            """);
    }

    private async Task NothingEscaped()
    {
        // The host's own pings show that the counter works.
        await Run(2, $"{Ping} -c 1 {Router}; {Ping} -c 1 {Outside6}");
        CommandResult tap = await Nat.Lab.Script("exec", ["switch", "nft", "reset counter inet tap escaped"]);
        Assert.Contains("packets 2 ", tap.Output, StringComparison.Ordinal);
    }

    /// <summary>curl's error 7 is a refusal, whereas a timeout would be 28.</summary>
    private async Task IsRefused(string container, string server) =>
        (await Nat[1].In(container, "curl", "-sS", "-m", "3", server)).Complains("(7)");

    private async Task<string> Run(int host, string script) => (await Nat[host].Exec("sh", "-ec", script)).Output;

    private Task<string> Shows(int host, string script, string text) => Eventually.Prints(
        $"'{script}' prints '{text}'",
        () => Nat[host].Exec("sh", "-ec", script),
        output => output.Contains(text, StringComparison.Ordinal),
        NatLab.Timeout);
}
