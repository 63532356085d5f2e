using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests;

/// <summary>A proxy, an app that calls an outside API, and Redis, on three hosts from one Compose file.</summary>
public sealed class WatchTests(DockerLab lab) : LabTest(lab)
{
    private const string Shop = """
        services:
          proxy:
            <<: &watched
              image: lab
              stop_grace_period: 0s
              labels: {meshnet.watch: "true"}
              working_dir: /var/www
              command: [sh, -c, 'echo "$$PAGE" >cgi-bin/buy; chmod +x cgi-bin/buy; exec httpd -f']
            container_name: proxy-1
            ports: ["8080:80"]
            environment:
              PAGE: |
                #!/bin/sh
                echo; curl -s -m 8 web$$REQUEST_URI
          web:
            <<: *watched
            container_name: web-1
            environment:
              PAGE: |
                #!/bin/sh
                echo; echo $$(redis-cli -h db ping) $$(curl -s -m 5 outside.example)
          db:
            <<: *watched
            container_name: db-1
            command: redis-server --protected-mode no
        networks:
          default: {name: shop, external: true}
        """;

    [Fact]
    public async Task The_suggested_labels_keep_the_application_working_and_refuse_the_rest()
    {
        await CreateNetworkEverywhere("shop", "--subnet", "10.81.0.0/24");
        await Up(labels: "services: {db: {image: lab}}");
        await Eventually.Prints(
            "all three connections are recorded",
            () => Node1.Exec("sh", "-c", "curl -s -m 9 127.0.0.1:8080/cgi-bin/buy >&2; meshnet policy suggest"),
            text => text.Split("tcp/").Length == 4);
        _ = (await Lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await Lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;

        // None of these may add to the suggestion.
        await Eventually.Prints("the trace works", () => Node1.MeshNet("trace", "proxy-1", "db-1:6379"), _ => true);
        _ = (await Node3.MeshNet("trace", "db-1", "outside.example:80")).Output;

        string labels = await Eventually.Prints(
            "all hosts answer", () => Node3.MeshNet("policy", "suggest", "--project", "shop"), _ => true);
        (await Node3.MeshNet("policy", "suggest", "-p", "blog")).Complains("no container of project blog is watched");
        Assert.Equal("""
            services:
              'db':  # on shop
                labels:
                  meshnet.allow: 'from:web tcp/6379'
                  meshnet.egress: 'none'
              'proxy':  # on shop
                # no connection that needs a rule here is recorded
                labels:
                  meshnet.allow: ''
                  meshnet.egress: 'none'
              'web':  # on shop
                labels:
                  meshnet.allow: 'from:proxy tcp/80'
                  meshnet.egress: 'outside.example tcp/80'
            """, Regex.Replace(labels, @" +# watched: \w+-1 for \d+ \w+\n +# add what .*\n", ""));

        CommandResult typo = await Node2.MeshNet("trace", "web-1", "nosuch.example:80");
        typo.Complains("meshnet: 'nosuch.example' is no container");

        await Up(labels);
        Assert.False((await Node1.In("proxy-1", "timeout", "2", "redis-cli", "-h", "db", "ping")).Ok);
        (await Node3.In("db-1", "curl", "-sS", "-m", "2", "web")).Complains("(28)");
        (await Node3.In("db-1", "curl", "-sS", "-m", "5", "outside.example")).Complains("(6)");
        (await Node3.In("db-1", "curl", "-sS", "-m", "5", "203.0.113.10")).Complains("(7)");
        (await Node2.In("web-1", "curl", "-sS", "-m", "5", $"{Node1.Address}:8080")).Complains("(7)");

        string address = await Node1.AddressOf("proxy-1", "shop");
        _ = (await Node1.Docker("rm", "-f", "proxy-1")).Output;
        await Node1.RunIdle("successor", "--network", "shop", "--ip", address);
        _ = (await Node3.Docker("rm", "-f", "db-1")).Output;
        string refusals = (await Node3.MeshNet("policy", "ls")).Output;
        Assert.Contains("tcp/6379 from proxy-1 (", refusals, StringComparison.Ordinal);
        Assert.Contains("tcp/80 to 203.0.113.10", refusals, StringComparison.Ordinal);
        Assert.Contains("lookup of outside.example", refusals, StringComparison.Ordinal);

        // The oracle then checks that the last list and watch have left nothing behind.
        _ = (await Node2.Docker("rm", "-f", "web-1")).Output;
    }

    private async Task Up(string labels)
    {
        const string Script = """
            cd /tmp; echo "$0" >shop.yml; echo "$1" >labels.yml
            # Compose 1 cannot recreate a container on Docker 28, whose images have no ContainerConfig.
            docker compose -p shop -f shop.yml rm -sf "$2"
            docker compose -p shop -f shop.yml -f labels.yml up -d "$2"
            """;
        CommandResult[] starts = await Task.WhenAll(
            Hosts.Zip(["proxy", "web", "db"], (host, name) => host.Exec("sh", "-ec", Script, Shop, labels, name)));
        Assert.All(starts, start => Assert.True(start.Ok, $"{start}"));
        await Eventually.Prints(
            "the shop works",
            () => Lab.Outside("curl", "-s", "-m", "9", $"{Node1.Address}:8080/cgi-bin/buy"),
            page => page == "PONG hello from outside");
    }
}
