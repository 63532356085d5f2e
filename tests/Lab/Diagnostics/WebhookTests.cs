using System.Text.Json.Nodes;

namespace MeshNet.Lab.Tests;

/// <summary>Every host posts to a mock on its own loopback, so the test also sees which host has posted.</summary>
[Trait("Category", "Lab")]
public sealed class WebhookTests : IAsyncLifetime
{
    private const string Secret = "secret-topic";

    private const string SetUp = $$"""
        mkdir -p /tmp/hook/cgi-bin; cd /tmp/hook; touch posts
        printf '#!/bin/sh\n{ head -c $CONTENT_LENGTH; echo; } >>../posts; echo; echo ok\n' >cgi-bin/{{Secret}}
        chmod +x cgi-bin/*; busybox httpd -p 127.0.0.1:8099 </dev/null >/dev/null 2>&1
        echo 'meshnet.webhook = "http://127.0.0.1:8099/cgi-bin/{{Secret}}"' >>/etc/meshnet/meshnet.conf
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    private readonly DockerLab _lab = DockerLab.Another(hosts: 3);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task A_crash_and_the_death_of_the_sender_are_each_posted_once_and_a_stop_is_not()
    {
        LabHost first = _lab.Hosts[0];
        (await first.MeshNet("webhook", "test")).Complains("set meshnet.webhook");
        foreach (LabHost host in _lab.Hosts)
        {
            _ = (await host.Exec("sh", "-ec", SetUp)).Output;
            await Daemon("stop", host);
            await Daemon("start", host);
        }

        await Eventually.Prints(
            "the test names the others", () => first.MeshNet("webhook", "test"), text => text.Contains("set on"));
        _ = (await first.CreateNetwork("yard")).Output;
        await first.RunIdle("stopped", "--network", "yard");
        _ = (await first.Docker("kill", "stopped")).Output;
        await first.Docker("run", "--name", "photos", "--network", "yard", "lab", "sh", "-c", "sleep 2; exit 3");
        LabHost sender = await Posted("service photos in network yard has no healthy container");

        await Daemon("stop", sender);
        await Posted($"{sender.Name} ({sender.Address}:7947) is unreachable");
        await Daemon("start", sender);
        await Posted($"No longer a problem: host-unreachable {sender.Name}", $"No longer a problem: {sender.Name}");

        string[] all = [.. _lab.Hosts.SelectMany(PostsOf)];
        Assert.Single(all, post => post.Contains("has exited with code 3"));
        Assert.Single(all, post => post.StartsWith("Problem") && post.Contains("[host-unreachable]"));
        Assert.DoesNotContain(all, post => post.Contains("stopped"));
        Assert.DoesNotContain(Secret, first.Log + await first.AskMesh("config"), StringComparison.Ordinal);
    }

    private static IEnumerable<string> PostsOf(LabHost host) => File.ReadAllLines($"{host.Root}/tmp/hook/posts")
        .Select(line => $"{JsonNode.Parse(line)!["message"]}");

    private async Task Daemon(string script, LabHost host) =>
        _ = (await _lab.Script(script, [$"{host.Number}", LabHost.MeshNetDaemon])).Output;

    private async Task<LabHost> Posted(params string[] anyOf)
    {
        (LabHost? poster, _) = await Eventually.Becomes(
            anyOf[0],
            () => Task.FromResult(_lab.Hosts.FirstOrDefault(HasPosted)),
            host => host is not null,
            s_timeout);
        return poster!;

        bool HasPosted(LabHost host) => PostsOf(host).Any(post => anyOf.Any(post.Contains));
    }
}
