using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>Devices with the stock wg-quick, behind the NAT router of a site.</summary>
public sealed partial class WireGuardClientTests(WireGuardClientTests.Sites sites) : NatTest(sites), IClassFixture<WireGuardClientTests.Sites>
{
    private const int Gateway = 1;
    private const int Other = 2;
    private const int Home = 3;
    private const string VirtualIp = "10.69.0.200";
    private const string Domain = $"{NatLab.Network}.meshnet.internal";

    private static readonly TimeSpan s_revocation = TimeSpan.FromSeconds(5);

    public sealed class Sites() : SharedNatLab(3, "--site", "home=3");

    [Fact]
    public async Task A_laptop_reaches_its_networks_and_nothing_else_until_it_is_removed()
    {
        await Nat.CreateNetwork(Gateway, "secret", "-o", "encrypted", "--ipv6");
        await Nat.CreateNetwork(Gateway, "other");
        await Nat.CreateNetwork(
            Gateway, "shop", "--subnet=10.69.0.0/24", $"--aux-address=web={VirtualIp}", "-o", "single-interface=true");
        await Nat.Serve(Other, "vault", "--network", "secret", "--label", "meshnet.allow=from:laptop");
        await Nat.Serve(Gateway, "stranger", "--network", "other");
        await Nat.Serve(Other, "web1", "--network", "shop", "--network-alias", "web");
        string laptop = await Connect("laptop", "--network", NatLab.Network, "--network", "secret", "--network", "shop");
        string phone = await Connect("phone", "--network", NatLab.Network, "--network", "secret");

        await ReachesContainers(laptop);
        await IsIsolated(laptop, phone);
        await IsShown();
        await SharesOneService();
        await RefusesBadInput();
        await OutlivesItsHost(laptop);
        await LosesAccess();
    }

    private async Task ReachesContainers(string laptop)
    {
        await Task.WhenAll(Nat.Lab.Hosts.Select(host => Fetches("laptop", $"c{host.Number}.{Domain}", $"c{host.Number}")));
        await Fetches("laptop", VirtualIp, "web1");
        Assert.Equal(VirtualIp, (await In("laptop", "dig", "+short", "web.shop.meshnet.internal")).Output);
        await Fetches("laptop", "vault.secret.meshnet.internal", "vault", "-4");
        await Fetches("laptop", "vault.secret.meshnet.internal", "vault", "-6");

        // As Android does: from its first address, whatever the destination.
        await Fetches("laptop", "vault.secret.meshnet.internal", "vault", "-4", "--interface", laptop);
        Assert.Contains($"bytes from {laptop}", (await Nat[Other].In("c2", "ping", "-c", "1", "-W", "2", "laptop")).Output, StringComparison.Ordinal);

        string outside = (await Nat[Gateway].Exec("dig", "+short", "outside.example")).Output;
        Assert.NotEmpty(outside);
        Assert.Equal(outside, (await In("laptop", "dig", "+short", "outside.example")).Output);
        Assert.Equal(outside, (await In("laptop", "dig", "+short", "+tcp", "outside.example")).Output);

        await Nat.Run("site", "home", "mtu", 1400);
        string sum = (await Nat[Other].In("c2", "sh", "-c", "md5sum </var/www/big")).Output;
        Assert.Equal(sum, (await In("laptop", "sh", "-c", $"curl -sS -m 30 http://c2.{Domain}/big | md5sum")).Output);
        _ = (await In("laptop", "ping", "-c", "1", "-W", "2", "-s", "4000", $"c2.{Domain}")).Output;
        CommandResult tooBig = await Command.Run("nsenter", [$"--net={await Nat[Other].NetworkNamespaceOf("c2")}", "ping", "-c", "1", "-W", "2", "-M", "do", "-s", "1260", laptop]);
        Assert.Contains("mtu = 1280", tooBig.Stdout, StringComparison.Ordinal);
        await Nat.Run("site", "home", "mtu", 1500);

        await Nat.Run("site", "home", "readdress");
        await Fetches("laptop", $"c1.{Domain}", "c1");
    }

    /// <summary>The laptop's owner widens its configuration, which the host must not depend on.</summary>
    private async Task IsIsolated(string laptop, string phone)
    {
        await Fetches("phone", $"c1.{Domain}", "c1");
        Assert.False((await In("phone", "curl", "-sS", "-m", "1", "http://vault.secret.meshnet.internal")).Ok);
        Assert.Empty((await In("laptop", "dig", "+short", "stranger.other.meshnet.internal")).Output);

        string stranger = await Nat[Gateway].AddressOf("stranger", "other"), c1 = await Nat.AddressOf(Gateway);
        string exposed = $"{JsonNode.Parse((await Nat[Other].MeshNet("network", "expose", NatLab.Network, "--json")).Output)!["Exposure"]!["Address"]}";
        await Eventually.Prints("a container reaches the exposed host", () => Nat[Gateway].In("c1", "ping", "-c", "1", "-W", "1", exposed), _ => true);
        string[] routed = [stranger, Nat[Other].Address, "203.0.113.10"];
        _ = (await In("laptop", "sh", "-ec", $"""
            wg set laptop peer $(wg show laptop peers) allowed-ips 0.0.0.0/0,::/0
            for to in {string.Join(' ', routed)}; do ip route add $to dev laptop; done
            ip address add {phone}/32 dev lo
            """)).Output;
        Assert.False((await In("laptop", "ping", "-c", "1", "-W", "1", "-I", phone, c1)).Ok);
        _ = (await In("laptop", "ip", "address", "delete", $"{phone}/32", "dev", "lo")).Output;
        string gateway = $"{laptop[..laptop.LastIndexOf('.')]}.1";
        CommandResult[] pings = await Task.WhenAll(routed.Concat([phone, exposed, gateway, c1]).Select(to => In("laptop", "ping", "-c", "1", "-W", "2", to)));
        Assert.Equal([false, false, false, false, false, false, true], pings.Select(ping => ping.Ok));
        _ = (await Nat[Other].MeshNet("network", "unexpose", NatLab.Network)).Output;
    }

    private async Task IsShown()
    {
        await Eventually.Prints(
            "another host lists the laptop's traffic", () => Nat[Home].MeshNet("client", "ls"), list => Regex.IsMatch(list, @"laptop +docker-node1 +wide, secret, shop .* s ago .* MB"));
        Assert.Contains("WireGuard client", (await Nat[Other].MeshNet("trace", "laptop", "c2")).Output, StringComparison.Ordinal);
        CommandResult denied = await Nat[Other].MeshNet("trace", "phone", "vault");
        Assert.Contains("vault denies pings from phone", denied.Stdout + denied.Stderr, StringComparison.Ordinal);
        Assert.Contains("2 of 2 clients are connected through UDP 7950", (await Nat[Gateway].MeshNet("doctor")).Stdout, StringComparison.Ordinal);
        string metrics = (await Nat[Gateway].Exec("curl", "-sS", "http://127.0.0.1:8558/metrics")).Output;
        Assert.Matches("""meshnet_client_bytes_total\{client="laptop",direction="sent"\} \d{7}""", metrics);
    }

    private async Task SharesOneService()
    {
        await Connect("friend", "--network=shop,secret,wide", "--to", "web:80", "--to", "photos");
        await Fetches("friend", "web.shop.meshnet.internal", "web1");
        string web1 = await Nat[Other].AddressOf("web1", "shop");
        string c2 = await Nat.AddressOf(Other);
        _ = (await Nat[Other].In("web1", "httpd", "-p", "81", "-h", "/var/www")).Output;
        await Fetches("laptop", $"{web1}:81", "web1");
        CommandResult[] refused = await Task.WhenAll(
            In("friend", "curl", "-sS", "-m", "1", $"http://{web1}:81"),
            In("friend", "curl", "-sS", "-m", "1", $"http://{c2}"),
            In("friend", "ping", "-c", "1", "-W", "1", c2));
        Assert.DoesNotContain(refused, one => one.Ok);
        Assert.Empty((await In("friend", "dig", "+short", $"c2.{Domain}", "web1.meshnet.internal", "-x", c2)).Output);
        CommandResult explained = await Nat[Other].MeshNet("policy", "explain", "friend", "c2", "80");
        Assert.Contains("limited to web tcp/80, photos", explained.Stdout + explained.Stderr, StringComparison.Ordinal);

        (await Nat[Other].MeshNet("trace", "friend", "c2")).Complains("photos', which does not include c2");
        (await Nat[Other].MeshNet("trace", "friend", "web1:81")).Complains("does not include 81/tcp of web1");
        Assert.True((await Nat[Other].MeshNet("trace", "friend", "web1")).Ok);

        await Nat.Serve(Other, "photos", "--network", "secret");
        await Fetches("friend", "photos.meshnet.internal", "photos", "-4");
        await Fetches("friend", "photos.meshnet.internal", "photos", "-6");
        string photos = await Nat[Other].AddressOf("photos", "secret");
        _ = (await Nat[Other].Docker("rename", "photos", "private")).Output;
        await IsCutOff("friend", photos, s_revocation);
        _ = (await Nat[Other].Docker("rm", "-f", "private")).Output;
        _ = (await Nat[Gateway].MeshNet("client", "rm", "friend")).Output;
    }

    private async Task RefusesBadInput()
    {
        CommandResult qualified = await Add(Gateway, "tablet", "--network", "wide", "--to", "c2.wide:80, c9");
        Assert.Contains("to c2 tcp/80, c9 in wide. Warning: no container in wide is named c9", qualified.Stderr);
        (await Nat[Gateway].MeshNet("trace", "tablet", "c2")).Complains("no handshake from client tablet yet");
        _ = (await Nat[Gateway].MeshNet("client", "rm", "tablet")).Output;
        (await Add(Gateway, "tablet", "--network", "wide", "--to", "web.shop")).Complains("add it with --network");
        (await Add(Gateway, "tablet", "--network=wide,shop", "--to", "web.shop")).Complains("write web instead");
        (await Add(Gateway, "tablet", "--network", "wide", "--to", "")).Complains("not a list of services");
        (await Add(Other, "Laptop", "--network", "other")).Complains("already exists, on host docker-node1");
        (await Add(Gateway, "c2", "--network", NatLab.Network)).Complains("already exists in network wide");
        (await Add(Gateway, "my laptop", "--network", NatLab.Network)).Complains("not a valid name");
        (await Add(Gateway, "tablet", "--network", "wide", "--network", "missing")).Complains("network missing not found");
        (await Add(Gateway, "tablet", "--network", "wide", "--public-key", "abc")).Complains("not a WireGuard key");
        (await Add(Gateway, "tablet", "--network", "wide", "--public-key", (await In("laptop", "wg", "show", "laptop", "public-key")).Output)).Complains("has this public key");
        (await Add(Gateway, "tablet", "--network", "wide", "--public-key", (await In("laptop", "wg", "show", "laptop", "peers")).Output)).Complains("host's own public key");
        (await Add(Home, "tablet", "--network", "wide")).Complains("behind NAT", "--endpoint");
        (await Nat[Gateway].MeshNet("client", "rm", "tablet")).Complains("there is no client tablet");
    }

    private async Task OutlivesItsHost(string laptop)
    {
        await using (PingStream ping = await PingStream.Start(Nat[Other], "c2", laptop))
        {
            await Nat.Run("stop", Gateway, LabHost.MeshNetDaemon, "KILL");
            await Nat.Run("start", Gateway, LabHost.MeshNetDaemon);
            await Fetches("laptop", $"c2.{Domain}", "c2");
            await ping.LostNothing("the daemon of the laptop's host is killed and started");
        }

        await Nat.Run("crash", Gateway);
        await Nat.Run("boot", Gateway);
        await Task.WhenAll(Fetches("laptop", $"c2.{Domain}", "c2"), Fetches("phone", $"c2.{Domain}", "c2"));
    }

    private async Task LosesAccess()
    {
        string c2 = await Nat.AddressOf(Other);
        Assert.Equal("removed client phone", (await Nat[Home].MeshNet("client", "rm", "phone")).Output);
        await IsCutOff("phone", c2, s_revocation);

        TimeSpan ttl = TimeSpan.FromSeconds(8);
        await Connect("guest", "--network", NatLab.Network, "--ttl", $"{ttl.TotalSeconds}s");
        await Fetches("guest", c2, "c2");
        await Nat.Run("stop", Gateway, LabHost.MeshNetDaemon);
        await IsCutOff("guest", c2, ttl + s_revocation);
        await Nat.Run("start", Gateway, LabHost.MeshNetDaemon);
        await Eventually.Prints("the expired client is gone", () => Nat[Other].MeshNet("client", "ls"), list => !list.Contains("guest", StringComparison.Ordinal));

        _ = (await Nat[Other].Docker("rm", "-f", "vault")).Output;
        await Eventually.Prints(
            "network rm takes it from clients", () => Nat[Other].MeshNet("network", "rm", "secret"), _ => true);
        await Eventually.Prints("the laptop has one network", () => Nat[Other].MeshNet("client", "ls"), list => !list.Contains("secret", StringComparison.Ordinal), s_revocation);
        await Fetches("laptop", $"c2.{Domain}", "c2");

        _ = (await Nat[Gateway].MeshNet("reset", "--force")).Output;
        await IsCutOff("laptop", c2, s_revocation);
        await Eventually.Prints("the clients' port is closed", () => Nat[Gateway].Exec("ss", "-Hlun"), sockets => !sockets.Contains(":7950", StringComparison.Ordinal));
    }

    private Task<CommandResult> Add(int host, params string[] arguments) => Nat[host].MeshNet(["client", "add", .. arguments]);

    /// <returns>The device's first address.</returns>
    private async Task<string> Connect(string device, params string[] options)
    {
        string configuration = (await Add(Gateway, [device, .. options])).Output, file = $"{Nat[Home].Root}/tmp/{device}.conf";
        await File.WriteAllTextAsync(file, $"{configuration}\n");
        await Nat.Run("device", Home, device, "up", file);
        return FirstAddress().Match(configuration).Groups[1].Value;
    }

    private Task<CommandResult> In(string device, params string[] command) => Nat.Lab.Script("device", [$"{Home}", device, "run", .. command]);

    private Task<string> Fetches(string device, string server, string page, params string[] options) => Eventually.Prints(
        $"{device} fetches the page of {server}", () => In(device, ["curl", "-sS", "-m", "2", .. options, $"http://{server}"]), text => text == page, NatLab.Timeout);

    private async Task IsCutOff(string device, string address, TimeSpan within) =>
        await Eventually.Becomes($"{device} has no access", () => In(device, "ping", "-c", "1", "-W", "1", address), ping => !ping.Ok, within);

    [GeneratedRegex("Address = ([0-9.]+)")]
    private static partial Regex FirstAddress();
}
