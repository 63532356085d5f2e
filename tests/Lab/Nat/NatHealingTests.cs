using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>What happens to routers, relays and daemons while containers talk. MESHNET_TESTS_NAT_SECONDS=600 runs the two lasting conditions for ten minutes each.</summary>
public sealed class NatHealingTests(NatHealingTests.Sites sites) : NatTest(sites), IClassFixture<NatHealingTests.Sites>
{
    private const int Public = 1;
    private const int OtherPublic = 2;
    private const int Home = 3;
    private const int Office = 4;
    private const int Mobile = 5;

    private const int TimedOutExitCode = 124;

    public sealed class Sites() : SharedNatLab(5, "--site", "home=3", "--site", "office=4", "--site", "mobile:symmetric=5");

    /// <summary>The pings come from outside, so none of them makes a new mapping.</summary>
    [LongTheory]
    [InlineData("home", Home, "readdress")]
    [InlineData("home", Home, "forget")]
    [InlineData("mobile", Mobile, "forget")]
    public async Task A_site_is_reached_within_5_s_of_a_change_in_its_router(string site, int host, string change)
    {
        await Nat.HasPath(Home, Office, "punched");
        await Nat.HasPath(Home, Mobile, "relayed");
        await using PingStream fromPublic = await Nat.Ping(Public, host), fromOffice = await Nat.Ping(Office, host);
        await using PingStream relayed = await Nat.Ping(host == Home ? Mobile : Home, host);

        await Nat.Run("site", site, change);

        TimeSpan[] took = await Task.WhenAll(new[] { fromPublic, fromOffice, relayed }.Select(ping => Heals(ping, TimeSpan.FromSeconds(5))));
        Figures.Print($"{site} is reached after '{change}' from a public host, the office and a relay in {string.Join(", ", took.Select(Figures.Milliseconds))}");
        await Nat.HasPath(Home, Office, "punched");
    }

    [LongFact]
    public async Task Another_relay_takes_over_within_10_s_of_a_power_cut()
    {
        await Task.WhenAll(from relay in new[] { Public, OtherPublic } from end in new[] { Home, Mobile } select Nat.HasPath(relay, end, "direct"));
        await using PingStream ping = await Nat.Ping(Home, Mobile);
        int lost = await Nat.RelayOf(Home, Mobile);
        Afterwards(async () =>
        {
            await Nat.Run("boot", lost);
            _ = (await Nat[lost].Docker("start", $"c{lost}")).Output;
        });

        await Nat.Run("crash", lost);

        Figures.Print($"a relayed path heals {Figures.Milliseconds(await Heals(ping, TimeSpan.FromSeconds(10)))} after its relay lost power");
        await Nat.Sees(Home, Mobile, "through the other relay", row => row.Relay == Nat[lost == Public ? OtherPublic : Public].Name);
    }

    [LongTheory]
    [InlineData("the relay")]
    [InlineData("the sender")]
    [InlineData("the receiver")]
    public async Task A_killed_daemon_loses_no_packet(string whose)
    {
        await Nat.HasPath(Home, Office, "punched");
        await using PingStream relayed = await Nat.Ping(Home, Mobile), punched = await Nat.Ping(Home, Office);
        int killed = whose switch { "the relay" => await Nat.RelayOf(Home, Mobile), "the sender" => Home, _ => Mobile };

        await KillDaemon(killed);
        await Nat.Sees(Office, killed, "dead", row => row.Status == "dead");
        await Nat.Run("start", killed, LabHost.MeshNetDaemon);
        await Nat.Sees(Office, killed, "alive", row => row.Status == "alive");
        await Nat.HasPath(Home, Mobile, "relayed");
        await Nat.HasPath(Home, Office, "punched");

        await relayed.LostNothing($"a relay while the daemon of {whose} is killed");
        await punched.LostNothing($"a punched path while the daemon of {whose} is killed");
    }

    [LongFact]
    public async Task An_inner_tunnel_that_drops_packets_is_a_problem_on_both_hosts_within_30_s()
    {
        await Nat.HasPath(Home, Mobile, "relayed");
        await using PingStream ping = await Nat.Ping(Home, Mobile);
        Afterwards(() => Nat.NftInTunnel(Mobile, "table ip broken; delete table ip broken"));

        await Nat.NftInTunnel(Mobile, "table ip broken { chain in { type filter hook input priority 0; iifname mnwg0i drop; }; }");

        await Task.WhenAll(Says(Home, isBroken: true), Says(Mobile, isBroken: true));
        await Nat.NftInTunnel(Mobile, "delete table ip broken");
        await Task.WhenAll(Says(Home, isBroken: false), Says(Mobile, isBroken: false), Nat.HasPath(Home, Mobile, "relayed"), Nat.Talk(Home, Mobile));

        Task Says(int host, bool isBroken) => Eventually.Becomes(
            $"{Nat[host].Name} {(isBroken ? "names" : "no longer names")} the inner tunnel", () => Nat[host].MeshNet("status"),
            status => Regex.IsMatch(status.Stdout, @"the inner tunnel through it does not answer.*\[no-path\]", RegexOptions.Singleline) == isBroken, TimeSpan.FromSeconds(30));
    }

    /// <summary>A pair has only one first packet, so each direction is tried on another pair.</summary>
    [LongFact]
    public async Task The_first_packet_arrives_after_idling_for_longer_than_the_nats_remember()
    {
        await Task.WhenAll(((string[])["home", "office", "mobile"]).Select(site => Nat.Run("site", site, "timeout", 30)));
        (int From, int To)[] pairs = [(Home, Office), (Home, Mobile), (Mobile, Office), (Public, Home), (Public, Mobile), (Office, Public), (Mobile, OtherPublic)];
        await Nat.HasPath(Home, Office, "punched");
        await Task.WhenAll(pairs.Select(pair => Nat.Talk(pair.From, pair.To)));

        await Task.Delay(Lasting(75));

        CommandResult[] pings = await Task.WhenAll(
            pairs.Select(async pair => await Nat[pair.From].In($"c{pair.From}", "ping", "-c", "1", "-W", "2", await Nat.AddressOf(pair.To))));
        Assert.All(pings, ping => Assert.True(ping.Ok, $"{ping}"));
    }

    [LongFact]
    public async Task No_host_is_declared_dead_over_a_slow_and_lossy_uplink()
    {
        await Nat.AllTalk();
        await Task.WhenAll(
            from one in Nat.Lab.Hosts from other in Nat.Lab.Hosts where one != other select Nat.Sees(one.Number, other.Number, "alive", row => row.Status == "alive"));
        TimeSpan lasting = Lasting(60);
        Afterwards(() => Nat.Run("site", "home", "delay", "off"));

        Task<CommandResult[]> watching = Task.WhenAll(
            Nat.Lab.Hosts.Select(host => host.Exec(lasting + Command.DefaultTimeout, ["timeout", $"{lasting.TotalSeconds}", "meshnet", "events", "--json"])));
        await Nat.Run("site", "home", "delay", 300, 50, 2);

        Assert.All(await watching, events =>
        {
            Assert.True(events.ExitCode == TimedOutExitCode, $"expected to watch until the end: {events}");
            Assert.DoesNotContain("member-lost", events.Stdout, StringComparison.Ordinal);
        });
        await Nat.Sees(Public, Home, "about 300 ms away", row => row.RoundTripMs is > 200 and < 500);
        await Task.WhenAll(Nat.Talk(Home, Office), Nat.Talk(Home, Mobile));
    }

    private static Task<TimeSpan> Heals(PingStream ping, TimeSpan within) => ping.Reached(within).WaitAsync(NatLab.Timeout);

    private static TimeSpan Lasting(int defaultSeconds) => TimeSpan.FromSeconds(
        Environment.GetEnvironmentVariable("MESHNET_TESTS_NAT_SECONDS") is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : defaultSeconds);
}
