using System.Diagnostics;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests;

/// <summary>All that labels can ask for, and what becomes of what they cannot have.</summary>
[BothShapes]
public sealed partial class LabelOptionTests(DockerLab lab) : LabTest(lab)
{
    [Theory]
    [InlineData("none")]
    [InlineData("bridge")]
    public async Task Labels_give_networks_addresses_names_a_mac_and_ports_beside(string mode)
    {
        await CreateNetworkEverywhere("front", "--subnet", "10.71.0.0/24");
        await CreateNetworkEverywhere("back", "--subnet", "10.72.0.0/24");
        Stopwatch clock = Stopwatch.StartNew();
        _ = (await Node1.Docker(
            "run", "-d", "--name", "web", "--network", mode, "--label", "meshnet.network=front,back", "--label", "meshnet.ip=10.72.0.9,10.71.0.8",
            "--label", "meshnet.mac=02:42:0a:47:00:08", "--label", "meshnet.alias=shop", "--label", "meshnet.publish=8080:80/tcp",
            "lab", "httpd", "-f", "-p", "80", "-h", "/etc")).Output;
        await Node2.RunIdle("client", "--network", "front");
        await Node3.RunIdle("db", "--network", "back");

        await Eventually.Prints("shop on front", () => Node2.In("client", "dig", "+short", "shop"), text => text == "10.71.0.8");
        await Eventually.Prints("web on back", () => Node3.In("db", "dig", "+short", "web.back"), text => text == "10.72.0.9");
        Assert.Contains("02:42:0a:47:00:08", (await Node1.In("web", "ip", "address")).Output);
        await Eventually.Prints("web finds db", () => Node1.In("web", "ping", "-c", "1", "-W", "2", "db"), _ => true);
        await Eventually.Prints(
            "the published port answers on another host",
            () => Node2.Exec("wget", "-qO-", "-T", "2", $"http://{Node1.Address}:8080/nsswitch.conf"),
            page => page.Contains("hosts:", StringComparison.Ordinal));
        Assert.Contains("port:       web 80/tcp -> 0.0.0.0:8080", await Node1.Status());
        Figures.Print($"labels beside --network {mode}: two networks, names and a published port work {Figures.Milliseconds(clock.Elapsed)} after run");
        Assert.DoesNotContain("problem:", await Node1.Status());
    }

    [Fact]
    public async Task A_sender_of_udp_who_began_before_reaches_the_port_at_once()
    {
        await CreateNetworkEverywhere("demo");
        using CancellationTokenSource stop = new(TimeSpan.FromMinutes(1));
        using Socket sender = await NamespaceSocket.OpenUdp(Node2.NetworkNamespace);
        Task sending = Send(sender, new IPEndPoint(IPAddress.Parse(Node1.Address), 8053), stop.Token);
        await Node1.RunIdle("dns", "--network", "none", "--label", "meshnet.network=demo", "--label", "meshnet.publish=8053:53/udp");
        Stopwatch clock = Stopwatch.StartNew();
        using Socket receiver = await NamespaceSocket.OpenUdp(await Node1.NetworkNamespaceOf("dns"));
        receiver.Bind(new IPEndPoint(IPAddress.Any, 53));
        _ = await receiver.ReceiveAsync(new byte[1], stop.Token);
        Figures.Print($"labels: a sender of UDP who began before the port was published is heard {Figures.Milliseconds(clock.Elapsed)} after run");
        await stop.CancelAsync();
        await sending;
    }

    /// <summary>From one port all the time: that is what the connection tracker remembers.</summary>
    private static async Task Send(Socket socket, IPEndPoint to, CancellationToken stop)
    {
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(100));
        while (!stop.IsCancellationRequested)
        {
            _ = await socket.SendToAsync("x"u8.ToArray(), to, CancellationToken.None);
            _ = await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    [Fact]
    public async Task What_a_label_cannot_have_is_a_problem_with_what_mends_it()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.71.0.0/24");
        _ = (await Node1.Docker("run", "-d", "--name", "lost", "--network", "none", "--label", "meshnet.network=nowhere", "lab", "sleep", "9999")).Output;
        _ = (await Node1.Docker("run", "-d", "--name", "typo", "--label", "meshnet.netwrk=demo", "lab", "sleep", "9999")).Output;
        _ = (await Node1.Docker(
            "run", "-d", "--name", "half", "--network", "none", "--label", "meshnet.network=demo", "--label", "meshnet.alais=www",
            "lab", "sleep", "9999")).Output;

        string status = (await Eventually.Becomes("three problems", Node1.Status, text =>
            text.Contains("docker network create -d meshnet --ipam-driver meshnet nowhere", StringComparison.Ordinal)
            && text.Contains("did you mean meshnet.network?", StringComparison.Ordinal)
            && text.Contains("did you mean meshnet.alias?", StringComparison.Ordinal))).Value;
        Assert.Contains("recreate it with other labels): run 'docker rm -f typo'", status);

        await Node2.RunIdle("client", "--network", "demo");
        await Eventually.Prints("half is attached", () => Node2.In("client", "ping", "-c", "1", "-W", "2", "half"), _ => true);
        _ = (await Node1.CreateNetwork("nowhere")).Output;
        await Eventually.Becomes("lost is attached", Node1.Status, text => !ProblemOfLost().IsMatch(text));
        _ = (await Node1.Docker("rm", "-f", "typo", "half")).Output;
        await Eventually.Becomes("no problem", Node1.Status, text => !text.Contains("problem:", StringComparison.Ordinal));
    }

    /// <summary>The network comes last, so that the container is attached long after Docker's last event about it.</summary>
    [Fact]
    public async Task Policy_and_ingress_apply_to_a_container_that_is_attached_late()
    {
        await Node1.RunIdle("late", "--label", "meshnet.network=demo", "--label", "meshnet.allow=tcp/81", "--label", "meshnet.ingress=9031:81");
        await CreateNetworkEverywhere("demo");
        await Node2.RunIdle("client", "--network", "demo");
        _ = (await Node1.Docker("exec", "-d", "late", "sh", "-c", "httpd -p 80; httpd -p 81")).Output;

        await Eventually.Prints("the allowed port answers", () => Node2.In("client", "curl", "-s", "--max-time", "2", "http://late:81"), _ => true);
        Assert.False((await Node2.In("client", "curl", "-s", "--max-time", "1", "http://late:80")).Ok);
        await Eventually.Prints("its ingress port answers", () => Lab.Outside("curl", "-s", "--max-time", "2", $"http://{Node2.Address}:9031"), _ => true);
    }

    [GeneratedRegex("problem: +container lost")]
    private static partial Regex ProblemOfLost();
}
