using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests;

/// <summary>The bytes of containers and of pairs of hosts, on every kind of path.</summary>
public sealed class TrafficTests(DockerLab lab) : LabTest(lab)
{
    private const int Bytes = 20_000_000;
    private const string Small = "for i in $(seq 100); do wget -q -O /dev/null http://plain2/small; done";

    /// <summary>Counts the overlays' packet sockets that take all protocols.</summary>
    private const string CountListeners = """
        for ns in /run/meshnet/netns/*; do nsenter --net=$ns cat /proc/net/packet; done | awk '$4 == 3' | wc -l
        """;

    [Fact]
    public async Task A_download_counts_once_on_every_path_and_the_counting_ends_when_nobody_looks()
    {
        (string Name, string[] Options)[] networks =
            [("plain", []), ("secret", ["-o", "encrypted"]), ("fast", ["-o", "mode=direct"])];
        foreach ((string network, string[] options) in networks)
        {
            await CreateNetworkEverywhere(network, options);
            await Serve(network);
            await Node1.RunIdle($"{network}1", "--network", network);
            await Eventually.Prints("it serves", () => Download($"{network}1", $"{network}2"), _ => true);
        }

        await CountsOnce("plain1", "plain2");
        await CountsOnce("secret1", "secret2");
        await CountsOnce("fast1", "fast2");

        string loop = "for i in $(seq 200); do wget -q -O /dev/null http://plain2/file; sleep 0.3; done";
        await Node3.RunIdle("third", "--network", "plain");
        Assert.Equal("0", await Listeners(Node3));
        _ = (await Node1.Docker("exec", "--detach", "plain1", "sh", "-c", loop)).Output;
        await Eventually.Prints(
            "top shows the container and the pair",
            () => Node3.MeshNet("top"),
            text => Regex.IsMatch(text, $@"plain1 +{Node1.Name} +[\d.]+ MB")
                && Regex.IsMatch(text, $@"{Node2.Name} +{Node1.Name} +[\d.]+ MB"),
            TimeSpan.FromSeconds(30));
        Assert.NotEqual("0", await Listeners(Node3));

        _ = (await Node1.Docker("rm", "--force", "plain1")).Output;
        await Eventually.Becomes(
            "nothing is counted", () => Listeners(Node3), count => count == "0", TimeSpan.FromSeconds(45));
    }

    /// <summary>Such datagrams leave the flow cache for the bridge, and so arrive in the overlay twice.</summary>
    [Fact]
    public async Task What_a_policy_must_judge_counts_once()
    {
        await CreateNetworkEverywhere("plain");
        await Serve("plain");
        await Node1.RunIdle("closed", "--network", "plain", "--label", "meshnet.allow=from:plain2");
        await Eventually.Prints("it serves", () => Download("closed", "plain2"), _ => true);
        long[] before = await Read("closed", "plain2");

        Task<CommandResult> pings =
            Node2.In("plain2", "ping", "-q", "-c", "2000", "-i", "0.001", "-s", "1400", "closed");
        while (!pings.IsCompleted)
        {
            // Its connections keep the flow cache's entry valid.
            _ = (await Node1.In("closed", "sh", "-c", Small)).Output;
        }

        _ = (await pings).Output;
        await HasCounted("closed", "plain2", before, 2000 * 1400);
    }

    /// <summary>Between the two scrapes, the first host's overlay comes and goes, and so does the server.</summary>
    [Fact]
    public async Task Containers_that_come_and_go_between_two_scrapes_are_counted()
    {
        await CreateNetworkEverywhere("brief");
        long[] before = await Read("job", "brief2");

        await Serve("brief");
        string job = "for i in $(seq 100); do sleep 0.2; wget -q -O /dev/null http://brief2/file && exit; done; exit 1";
        _ = (await Node1.Docker("run", "--rm", "--network", "brief", "lab", "sh", "-c", job)).Output;
        _ = (await Node2.Docker("rm", "--force", "brief2")).Output;
        await Eventually.Prints(
            "both have ended", () => Node1.MeshNet("endpoint", "ls"), text => !text.Contains("brief"));

        await Eventually.Becomes(
            "the download is counted", async () => (await Read("job", "brief2"))[2] - before[2], sum => sum > Bytes);
    }

    private async Task Serve(string network)
    {
        string server = $"head -c {Bytes} /dev/zero >/tmp/file; touch /tmp/small; exec httpd -f -h /tmp";
        string[] options = ["--detach", "--stop-signal", "KILL", "--name", $"{network}2", "--network", network];
        _ = (await Node2.Docker(["run", .. options, "lab", "sh", "-c", server])).Output;
    }

    private Task<CommandResult> Download(string client, string server) =>
        Node1.In(client, "wget", "-q", "-O", "/dev/null", $"http://{server}/file");

    private async Task CountsOnce(string client, string server)
    {
        long[] before = await Read(client, server);
        _ = (await Download(client, server)).Output;
        await HasCounted(client, server, before, Bytes);
    }

    /// <summary>TCP may send some bytes again, so the pair is compared with the client's own interface.</summary>
    private async Task HasCounted(string client, string server, long[] before, long least) => await Eventually.Becomes(
        $"{client}, {server} and their hosts have counted {least} bytes",
        async () =>
        {
            long[] now = await Read(client, server);
            return (Received: now[0] - before[0], Sent: now[1] - before[1], Pair: now[2] - before[2]);
        },
        grown => grown.Received > least && grown.Sent > least && Math.Abs(grown.Pair - grown.Received) < least / 20);

    /// <returns>The bytes to the client, from the server, and from the second host to the first.</returns>
    private async Task<long[]> Read(string client, string server)
    {
        string first = (await Node1.Exec("curl", "--silent", "http://127.0.0.1:8558/metrics")).Output;
        string second = (await Node2.Exec("curl", "--silent", "http://127.0.0.1:8558/metrics")).Output;
        return
        [
            Value(first, $"meshnet_container_bytes_total{{container=\"{client}\",direction=\"received\"}}"),
            Value(second, $"meshnet_container_bytes_total{{container=\"{server}\",direction=\"sent\"}}"),
            Value(first, $"meshnet_peer_received_bytes_total{{id=\"\\w+\",peer=\"{Node2.Name}\"}}"),
        ];

        static long Value(string page, string series) =>
            long.Parse($"0{Regex.Match(page, $@"{series} (\d+)").Groups[1].Value}", CultureInfo.InvariantCulture);
    }

    private static async Task<string> Listeners(LabHost host) => (await host.Exec("sh", "-c", CountListeners)).Output;
}
