using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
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
        const string Reloading = "trap 'sleep 2; exit 3' HUP; touch /ready; sleep 600 & wait";
        _ = (await first.Docker("run", "-d", "--name", "photos", "--network", "yard", "lab", "sh", "-c", Reloading))
            .Output;
        await Eventually.Prints("it takes signals", () => first.In("photos", "ls", "/ready"), _ => true);
        _ = (await first.Docker("kill", "--signal", "HUP", "photos")).Output;
        LabHost sender = await Posted($"container photos on {first.Name} has exited with code 3");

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

    [LongFact]
    public async Task Over_HTTPS_a_message_goes_only_to_a_server_that_the_host_trusts()
    {
        LabHost host = _lab.Hosts[0];
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=hook", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        using Socket server = await NamespaceSocket.OpenTcp(host.NetworkNamespace);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 8443));
        server.Listen();
        await Restart($"echo 'meshnet.webhook = \"https://127.0.0.1:8443/{Secret}\"' >>/etc/meshnet/meshnet.conf");

        Task<string> refused = Receive(server, certificate);
        (await host.MeshNet("webhook", "test")).Complains("does not trust the server's certificate");
        Assert.DoesNotContain(Secret, await refused, StringComparison.Ordinal);

        await Restart($"echo '{certificate.ExportCertificatePem()}' >>/etc/ssl/certs/ca-certificates.crt");
        Task<string> accepted = Receive(server, certificate);
        _ = (await host.MeshNet("webhook", "test")).Output;
        Assert.StartsWith($"POST /{Secret} ", await accepted, StringComparison.Ordinal);

        async Task Restart(string change)
        {
            _ = (await host.Exec("sh", "-ec", change)).Output;
            await Daemon("stop", host);
            await Daemon("start", host);
        }
    }

    /// <returns>The start of one request, or why TLS has failed.</returns>
    private static async Task<string> Receive(Socket server, X509Certificate2 certificate)
    {
        await using SslStream stream = new(new NetworkStream(await server.AcceptAsync(), ownsSocket: true));
        try
        {
            await stream.AuthenticateAsServerAsync(certificate);
            byte[] request = new byte[8192];
            int length = await stream.ReadAsync(request);
            await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
            return Encoding.UTF8.GetString(request, 0, length);
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            return failure.Message;
        }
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
