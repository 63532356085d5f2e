using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>A service's port on every host, by the label <c>meshnet.ingress</c>.</summary>
[BothShapes]
public sealed class IngressTests(DockerLab lab) : LabTest(lab)
{
    private const int Questions = 120;

    /// <summary>Of 40 that are its due; by chance one in 100,000 runs has fewer.</summary>
    private const int ShareMin = 18;

    /// <summary>Answers with its name and with its client's address, and a second after the other for a while; goes on for five seconds when it is told to end.</summary>
    private const string Serve = """
        mkdir -p /www/cgi-bin
        hostname >/www/name
        printf '#!/bin/sh\necho; echo $REMOTE_ADDR | tr -d "[]" | sed s/::ffff://\n' >/www/cgi-bin/client
        printf '#!/bin/sh\necho; for i in 1 2 3 4; do echo $i; sleep 1; done\n' >/www/cgi-bin/slow
        chmod +x /www/cgi-bin/*
        httpd -p 8080 -h /www
        trap 'sleep 5; exit 0' TERM
        sleep 100000 & wait
        """;

    private static readonly string[] Labelled = ["--network", "none", "--label", "meshnet.network=demo"];

    private static readonly string[] Plugged = ["--network", "demo"];

    [Fact]
    public async Task Every_host_leads_to_all_containers_and_they_see_the_client_where_their_host_was_asked()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll(Start(Node1, "web1", Plugged), Start(Node2, "web2", Plugged), Start(Node2, "web3", Labelled));
        await AllAnswer(Node3, "web1", "web2", "web3");

        int[] shares = [.. (await Ask(Node3, Questions)).CountBy(name => name).Select(server => server.Value).Order()];
        Figures.Print($"ingress: {Questions} connections to a host without containers of the service: {string.Join(", ", shares)}");
        Assert.Equal(Questions, shares.Sum());
        Assert.Equal(3, shares.Length);
        Assert.All(shares, share => Assert.InRange(share, ShareMin, Questions));
        Assert.Equal(["web2", "web3"], (await Ask(Node2, 40)).Distinct().Order());

        string outside = "203.0.113.10";
        Assert.Equal(outside, await Client(Node1));
        Assert.Equal(outside, await Client(Node2));
        Assert.Equal(outside, await Client(Node3));

        // From the hosts themselves, with and without a container of the service, and from containers there.
        foreach (LabHost host in new[] { Node1, Node3 })
        {
            await host.RunIdle($"client{host.Number}", "--network", "demo");
            foreach (string address in new[] { "127.0.0.1", "[::1]", host.Address })
            {
                Assert.StartsWith("web", (await host.Exec("curl", "-sS", "-m", "5", $"http://{address}/name")).Output, StringComparison.Ordinal);
            }

            Assert.StartsWith("web", (await host.In($"client{host.Number}", "curl", "-sS", "-m", "5", $"http://{host.Address}/name")).Output, StringComparison.Ordinal);
            Assert.StartsWith("web", (await host.Docker("run", "--rm", "lab", "curl", "-sS", "-m", "5", $"http://{host.Address}/name")).Output, StringComparison.Ordinal);
        }

        string shown = (await Node3.MeshNet("ingress", "ls")).Output;
        Assert.Matches("80/tcp +web +web1 on docker-node1, web2 on docker-node2, web3 on docker-node2 +works", shown);
    }

    [Fact]
    public async Task A_container_that_ends_gets_no_new_connections_and_keeps_those_that_it_has()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll(Start(Node1, "web1", Plugged), Start(Node2, "web2", Plugged));
        await AllAnswer(Node3, "web1", "web2");
        Assert.Equal(["web1"], (await Ask(Node1, 10)).Distinct());

        Task<CommandResult> slow = Lab.Outside("curl", "-sS", "-m", "20", $"http://{Node1.Address}/cgi-bin/slow");
        await Eventually.Prints("the slow answer has begun", () => Node1.In("web1", "ps"), text => text.Contains("slow", StringComparison.Ordinal));
        Stopwatch stopping = Stopwatch.StartNew();
        Task<CommandResult> stop = Node1.Docker("stop", "-t", "10", "web1");
        await Eventually.Becomes("the host with the ending container asks the other", () => Ask(Node1, 1), names => names is ["web2"]);
        TimeSpan drained = stopping.Elapsed;
        await Eventually.Becomes("so does the third", () => Ask(Node3, 10), names => names.All(name => name == "web2"));
        TimeSpan everywhere = stopping.Elapsed;
        Assert.False(stop.IsCompleted);
        string[] during = await Ask(Node3, 40);
        Assert.Equal(["web2"], during.Distinct());
        Assert.Equal("1\n2\n3\n4", (await slow).Output);
        _ = (await stop).Output;

        Stopwatch starting = Stopwatch.StartNew();
        _ = (await Node1.Docker("start", "web1")).Output;
        TimeSpan started = starting.Elapsed;
        await Eventually.Becomes("it is back", () => Ask(Node1, 1), names => names is ["web1"]);
        Figures.Print($"ingress: out {Figures.Milliseconds(drained)} after docker stop began, on all hosts after {Figures.Milliseconds(everywhere)}; "
            + $"back {Figures.Milliseconds(starting.Elapsed - started)} after docker start ended; its open connection was served to the end");
    }

    [Fact]
    public async Task Without_its_daemon_a_host_goes_on_and_a_host_that_dies_is_left_out()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll(Start(Node1, "web1", Plugged), Start(Node2, "web2", Plugged));
        await AllAnswer(Node3, "web1", "web2");

        _ = (await Lab.Script("stop", ["3", LabHost.MeshNetDaemon, "KILL"])).Output;
        Assert.Equal(["web1", "web2"], (await Ask(Node3, 30)).Distinct().Order());
        _ = (await Lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;
        await AllAnswer(Node3, "web1", "web2");

        Stopwatch dead = Stopwatch.StartNew();
        _ = (await Lab.Script("cut", ["2"])).Output;
        try
        {
            await Eventually.Becomes("only web1 is asked", () => Ask(Node3, 10), names => names.Length == 10, TimeSpan.FromSeconds(30));
            Figures.Print($"ingress: a host that is cut off gets no connections after {Figures.Milliseconds(dead.Elapsed)}, at most");
            await Eventually.Becomes(
                "a trace to its port says first that the host is dead",
                () => Node3.MeshNet("trace", $"{Node2.Name}:80"),
                said => said.Stdout.Length == 0 && said.Stderr.Contains($"{Node2.Name} is unreachable: "),
                TimeSpan.FromSeconds(40));
        }
        finally
        {
            _ = (await Lab.Script("heal", [])).Output;
        }

        await AllAnswer(Node3, "web1", "web2");
    }

    [Fact]
    public async Task A_port_has_one_owner_and_whoever_does_not_get_it_is_told()
    {
        await CreateNetworkEverywhere("demo");
        _ = (await Node3.Docker("run", "-d", "--name", "theirs", "-p", "80:8080", "lab", "sh", "-c", Serve)).Output;
        await Start(Node1, "web1", Plugged);
        await Eventually.Prints("node 2 leads to web1", () => Lab.Outside("curl", "-sS", "-m", "2", $"http://{Node2.Address}/name"), name => name == "web1");
        await Eventually.Prints("node 3 says why it does not", () => Node3.MeshNet("status"), text =>
            text.Contains("port 80/tcp is not forwarded to the service web on this host: it is in use by another program: see 'ss -lntup'", StringComparison.Ordinal));
        Assert.NotEqual("web1", (await Ask(Node3, 1)).Single());

        // Docker hears it too where the port is the service's.
        (await Node2.Docker("run", "--rm", "-p", "80:80", "lab", "true")).Complains("address already in use");

        _ = (await Node2.Docker("run", "-d", "--name", "shop", "--hostname", "shop", "--network", "demo", "--label", "meshnet.ingress=80:8080", "lab", "sh", "-c", Serve)).Output;
        await Eventually.Prints("the later service is told", () => Node2.MeshNet("status"), text =>
            text.Contains("port 80/tcp is not forwarded to container shop, because the service web uses it", StringComparison.Ordinal));
        Assert.Equal(["web1"], (await Ask(Node2, 20)).Distinct());

        _ = (await Node3.Docker("rm", "-f", "theirs")).Output;
        await Eventually.Becomes("the port that is free leads to web1", () => Ask(Node3, 1), names => names is ["web1"]);
        _ = (await Node1.Docker("rm", "-f", "web1")).Output;
        await Eventually.Becomes("the port passes to the one that waits", () => Ask(Node3, 1), names => names is ["shop"]);
    }

    [Fact]
    public async Task A_large_range_leads_to_another_host_which_reports_a_port_without_a_server()
    {
        await CreateNetworkEverywhere("demo");
        _ = (await Node1.Docker(
            "run", "-d", "--name", "game", "--network", "demo", "--label", "meshnet.ingress=10000-19999, 81",
            "lab", "httpd", "-f", "-p", "15000", "-h", "/etc")).Output;

        await Eventually.Becomes(
            "a port of the range answers",
            () => Lab.Outside("curl", "-fsS", "-m", "1", $"http://{Node3.Address}:15000/hostname"),
            answer => answer.Ok);
        _ = (await Node3.Exec("curl", "-fsS", "-m", "5", "http://127.0.0.1:15000/hostname")).Output;
        await Eventually.Prints("the other port fails", () => Node3.MeshNet("ingress", "ls"), text =>
            text.Contains("fails: game does not listen on 81/tcp, but on 15000/tcp", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_wrong_label_is_told_with_what_to_write()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("wrong", "--network", "demo", "--label", "meshnet.ingress=http");
        await Eventually.Prints("the label is told", () => Node1.MeshNet("status"), text =>
            text.Contains("the label meshnet.ingress has the invalid entry 'http', which is ignored: write it like '80:8080/tcp'", StringComparison.Ordinal));
        await Node1.RunIdle("alone", "--label", "meshnet.ingress=80");
        await Eventually.Prints("so is one that nothing can lead to", () => Node1.MeshNet("status"), text =>
            text.Contains("container alone: the label meshnet.ingress does nothing", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_forwarded_connection_costs_the_entry_host_one_conntrack_entry()
    {
        const int connections = 500;
        await CreateNetworkEverywhere("demo");
        await Start(Node1, "web1", Plugged);
        await AllAnswer(Node3, "web1");
        int before = await Entries();

        // One process makes them all: on a busy machine, starting one for each took more than a minute.
        CommandResult answers = await Lab.Outside("curl", "-sS", "-m", "5", "-H", "Connection: close", $"http://{Node3.Address}/name?[1-{connections}]");
        Assert.Equal(connections, answers.Lines.Count(name => name == "web1"));

        // The margin is for the outer packets' 64 source ports in each direction, and for gossip.
        Assert.InRange(await Entries() - before, 0, connections + 200);

        async Task<int> Entries() => int.Parse((await Node3.Exec("cat", "/proc/sys/net/netfilter/nf_conntrack_count")).Output, CultureInfo.InvariantCulture);
    }

    private static async Task Start(LabHost host, string name, string[] path) => _ = (await host.Docker(
        ["run", "-d", "--name", name, "--hostname", name, .. path, "--label", "meshnet.service=web", "--label", "meshnet.ingress=80:8080/tcp", "lab", "sh", "-c", Serve])).Output;

    private async Task AllAnswer(LabHost host, params string[] names) =>
        await Eventually.Becomes($"{host.Name} leads to all", () => Ask(host, 20), heard => heard.Distinct().Order().SequenceEqual(names), TimeSpan.FromSeconds(30));

    /// <summary>The names of the containers that answer somebody outside; those of requests that fail are missing.</summary>
    private async Task<string[]> Ask(LabHost host, int times) =>
        (await Lab.Outside("sh", "-c", $"for i in $(seq {times}); do curl -s -m 1 http://{host.Address}/name; done; true")).Lines;

    private async Task<string> Client(LabHost host) => (await Lab.Outside("curl", "-sS", "-m", "5", $"http://{host.Address}/cgi-bin/client")).Output;
}
