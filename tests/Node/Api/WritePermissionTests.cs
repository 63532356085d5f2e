using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MeshNet.Contracts;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Api;

/// <summary>Who may do over TCP what the command line can do, and what the others are told.</summary>
public sealed class WritePermissionTests
{
    [Theory]
    [InlineData("POST", "/meshnet/leave")]
    [InlineData("GET", "/meshnet/token")]
    [InlineData("DELETE", "/cluster/members/meshnet@192.0.2.10:7947")]
    public async Task Whoever_has_the_token_may(string method, string path)
    {
        await using Served served = await Served.StartAsync();

        Assert.Equal(HttpStatusCode.OK, (await Send(served.Connect(Served.Token), method, path)).Status);
        Assert.Empty(served.Failures);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Bearer")]
    [InlineData("Bearer 0123456789abcdeF")]
    [InlineData("Basic 0123456789abcdef")]
    public async Task Without_the_token_nobody_may_and_the_log_has_their_address_and_not_what_they_sent(string? authorization)
    {
        await using Served served = await Served.StartAsync();
        HttpClient client = served.Connect();
        if (authorization is not null)
        {
            client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", authorization);
        }

        foreach ((string method, string path) in new[] { ("POST", "/meshnet/leave"), ("GET", "/meshnet/token"), ("DELETE", "/cluster/members/meshnet@192.0.2.10:7947") })
        {
            (HttpStatusCode status, string body, HttpResponseHeaders headers) = await Send(client, method, path);

            Assert.Equal(HttpStatusCode.Unauthorized, status);
            Assert.Equal("Bearer", headers.WwwAuthenticate.ToString());
            Assert.Contains("send it as 'Authorization: Bearer", body, StringComparison.Ordinal);
            (string request, _, string cause) = served.Failures[^1];
            Assert.StartsWith($"{method} {path} from 127.0.0.1", request, StringComparison.Ordinal);
            Assert.DoesNotContain("0123456789", cause, StringComparison.Ordinal);
        }

        Assert.Empty(served.Control.Commands);
        Assert.Equal(HttpStatusCode.OK, (await Send(client, "GET", "/meshnet/status")).Status);
    }

    [Fact]
    public async Task Where_all_is_read_only_the_token_does_not_help()
    {
        await using Served served = await Served.StartAsync(settings => settings with { IsReadOnly = true });

        (HttpStatusCode status, string body, _) = await Send(served.Connect(Served.Token), "POST", "/meshnet/leave");

        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains("meshnet.management.read-only", body, StringComparison.Ordinal);
        Assert.Empty(served.Control.Commands);
        Assert.Equal(("POST /meshnet/leave from 127.0.0.1", 403), (served.Failures[^1].Request.Split(" (request ")[0], served.Failures[^1].Status));
    }

    [Fact]
    public async Task On_the_daemon_s_own_socket_nobody_needs_it()
    {
        await using Served served = await Served.StartAsync(settings => settings with { IsReadOnly = true });

        Assert.Equal(HttpStatusCode.OK, (await Send(served.ConnectLocally(), "DELETE", "/cluster/members/meshnet@192.0.2.10:7947")).Status);
        Assert.Equal(["leave"], served.Control.Commands);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task With_a_certificate_all_goes_over_tls(int daysLeft)
    {
        using TemporaryDirectory directory = new();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=node1", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-90), DateTimeOffset.UtcNow.AddDays(daysLeft));
        string certificateFile = Path.Combine(directory.Path, "one.pem");
        string keyFile = Path.Combine(directory.Path, "one.key");
        await File.WriteAllTextAsync(certificateFile, certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(keyFile, key.ExportPkcs8PrivateKeyPem());
        await using Served served = await Served.StartAsync(settings => settings with { Certificate = new(certificateFile, keyFile) });
        string? shown = null;
        SocketsHttpHandler handler = new();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, given, _, _) => (shown = given?.GetCertHashString()) is not null;

        Assert.Equal("https", served.Url.Scheme);
        Assert.Equal(HttpStatusCode.OK, (await Send(served.Connect(Served.Token, handler), "POST", "/meshnet/leave")).Status);
        Assert.Equal(certificate.GetCertHashString(), shown);
    }

    [Fact]
    public async Task A_certificate_that_cannot_be_read_is_said_at_the_start()
    {
        ControlException failure = await Assert.ThrowsAsync<ControlException>(() => Served.StartAsync(
            settings => settings with { Certificate = new("/nowhere/one.pem", "/nowhere/one.key") }));

        Assert.Contains("certificate /nowhere/one.pem and key /nowhere/one.key", failure.Message, StringComparison.Ordinal);
    }

    private static async Task<(HttpStatusCode Status, string Body, HttpResponseHeaders Headers)> Send(HttpClient client, string method, string path)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path);
        using HttpResponseMessage response = await client.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers);
    }
}
