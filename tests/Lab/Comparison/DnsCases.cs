using System.Net.Sockets;

namespace MeshNet.Lab.Tests.Comparison;

internal static class DnsCases
{
    private const string Dig = "dig +short +tries=1 +time=5";
    private const int SlowQueries = 400;

    public static Case[] All =>
    [
        new("the host's server is asked without --dns", "203.0.113.10", async site => await (await site.Container("plain")).RunUntilOutput($"{Dig} outside.example")),
        new("--dns is asked from the first instruction on", "198.51.100.7", async site => await (await WithDns(site)).FirstOutput()),
        new("--dns is asked over TCP", "198.51.100.7", async site => await (await WithDns(site)).Run($"{Dig} +tcp wiki.office.test")),
        new("the second --dns answers what the first refuses", "198.51.100.8", async site => await (await WithDns(site)).Run($"{Dig} wiki.annex.test")),
        new("the host's server does not answer what --dns refuses", "failed failed", async site => await (await WithDns(site)).Run(
            "for how in +notcp +tcp; do dig +tries=1 $how outside.example | grep -qE 'status: (REFUSED|SERVFAIL)' && echo failed; done; getent hosts outside.example")),
        new("dig @server reaches that server and no other", "NOERROR REFUSED REFUSED", async site => await (await WithDns(site)).Run(
            $"for name in wiki.annex.test wiki.office.test db; do dig +tries=1 @{site.Network.Annex} $name | sed -n 's/.*status: \\([A-Z]*\\).*/\\1/p'; done")),
        new("containers resolve beside --dns", "server", async site => await (await WithDns(site)).Run("curl -s -m 5 db")),
        new("--dns works on an internal network", "198.51.100.7", async site => await (await Isolated(site)).FirstOutput())
        {
            // The first fix of CVE-2024-29018, which Debian's 20.10 has since deb12u2, forwards no query from there.
            OnSomeBridges = "",
        },
        new("an internal network with --dns resolves nothing outside", "", async site => await (await Isolated(site)).Run($"{Dig} outside.example")),
        new("a name on a bridge that sorts first is the bridge's, from the first instruction on", "a-local", async site => await (await OnThree(site)).FirstOutput()),
        new("a name on a bridge that sorts last is the shared network's", "server", async site => await (await OnThree(site)).RunUntilOutput("curl -s -m 5 cache")),
        new("a name with its network is that network's", "server z-local", async site =>
            await (await OnThree(site)).Run($"curl -s -m 5 db.{site.Network.Name}; curl -s -m 5 cache.z-local")),
        new("a name on a bridge that the container is not on does not count", "server", async site => await (await site.Container("plain")).Run("curl -s -m 5 db")),
        new("--hostname resolves inside, from the first instruction on", "own", async site => await (await Named(site)).FirstOutput()),
        new("--domainname completes it", "corp.test", async site => await (await Named(site)).RunUntilOutput("hostname -d")),
        new("--hostname resolves in other containers", "True", async site =>
            $"{await (await Named(site)).Run("hostname -i") == await (await site.Container("plain")).RunUntilOutput($"{Dig} queue-{site.Name}")}"),
        new("slow queries are all answered", $"{SlowQueries}", AnswerSlowly),
    ];

    private static Task<Container> WithDns(Site site) =>
        site.Container("dns", site.Network, $"{Dig} wiki.office.test", "--dns", site.Network.Office, "--dns", site.Network.Annex);

    private static Task<Container> Isolated(Site site) => site.Container("isolated", site.Internal, $"{Dig} wiki.office.test", "--dns", site.Internal.Office);

    private static Task<Container> OnThree(Site site) => site.ContainerBeside("three", "curl -s -m 5 db", "a-local", "z-local");

    private static Task<Container> Named(Site site) => site.Container(
        "named", site.Network, "ip -o address | grep -q \" $(hostname -i)/24\" && echo own", "--hostname", $"queue-{site.Name}", "--domainname", "corp.test");

    /// <summary>The server, on the container's loopback, answers only when it holds all queries. They are sent in batches that no socket buffer drops.</summary>
    private static async Task<string> AnswerSlowly(Site site)
    {
        Container container = await site.Container("slow", "--dns", "127.0.0.1");
        string sandbox = await site.Host.NetworkNamespaceOf(container.Name);
        using Socket server = await NamespaceSocket.OpenUdp(sandbox);
        using Socket client = await NamespaceSocket.OpenUdp(sandbox);
        using CancellationTokenSource timeout = new(LabTimeout.With(TimeSpan.FromSeconds(10)));
        server.Bind(new IPEndPoint(IPAddress.Loopback, 53));
        await client.ConnectAsync(IPAddress.Parse("127.0.0.11"), 53);
        List<(byte[] Query, EndPoint Sender)> held = [];
        byte[] buffer = new byte[512];
        for (int number = 1; number <= SlowQueries; number++)
        {
            await client.SendAsync((byte[])[(byte)(number >> 8), (byte)number, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 4, .. "slow"u8, 4, .. "test"u8, 0, 0, 1, 0, 1]);
            while (number % 50 == 0 && held.Count < number)
            {
                SocketReceiveFromResult received = await server.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0), timeout.Token);
                held.Add((buffer[..received.ReceivedBytes], received.RemoteEndPoint));
            }
        }

        foreach ((byte[] query, EndPoint sender) in held)
        {
            // The QR bit makes a query its own empty answer.
            query[2] |= 0x80;
            await server.SendToAsync(query, sender);
        }

        int answered = 0;
        for (int reply = 0; reply < SlowQueries; reply++)
        {
            await client.ReceiveAsync(buffer, timeout.Token);
            answered += (buffer[3] & 0xF) == 0 ? 1 : 0;
        }

        return $"{answered}";
    }
}
