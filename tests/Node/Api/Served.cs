using System.Net.Http.Headers;
using Akka.Event;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Journal;
using MeshNet.Hosting.Configuration;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Api;

/// <summary>The management API of a daemon that is the test's, on a unix socket and on a free port of the loopback.</summary>
internal sealed class Served : IAsyncDisposable
{
    public const string Token = "0123456789abcdef";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<HttpClient> _clients = [];

    public FakeControl Control { get; } = new()
    {
        Hosts = new FakeHosts
        {
            Answers =
            {
                ["docker-node1"] = new HostAnswer((int)HttpStatusCode.OK, """{"Problems":[]}"""u8.ToArray()),
                ["node1"] = new HostAnswer((int)HttpStatusCode.ServiceUnavailable, """{"Error":"not now"}"""u8.ToArray()),
                [$"{new NodeId(1)}"] = new HostAnswer((int)HttpStatusCode.OK, "[]"u8.ToArray()),
                [$"{new NodeId(2)}"] = null,
            },
        },
    };

    public ManagementServer Server { get; private set; } = null!;

    /// <summary>What the daemon would log.</summary>
    public List<(string Request, int Status, string Cause)> Failures { get; } = [];

    public Uri Url => new(Server.Urls.Single(url => url.Contains("127.0.0.1", StringComparison.Ordinal)));

    public string SocketPath => Path.Combine(_directory.Path, "cli.sock");

    /// <param name="change">Makes other settings of those that allow writing with <see cref="Token"/>.</param>
    public static async Task<Served> StartAsync(Func<ManagementSettings, ManagementSettings>? change = null)
    {
        Served served = new();
        served.Control.Journal = new EventJournal(served._directory.Path, "node1", TimeProvider.System, NoLogger.Instance);
        served.Control.Events.Add([new(EventKind.NetworkCreated, "demo", "one")]);
        served.Control.Add(1, MemberStatus.Alive, "192.0.2.10:7947");
        served.Control.Add(2, MemberStatus.Dead, "192.0.2.20:7947");
        ManagementSettings settings = new(new IPEndPoint(IPAddress.Loopback, 0), IsReadOnly: false, Token);
        served.Server = await ManagementServer.StartAsync(served.SocketPath, change?.Invoke(settings) ?? settings, served.Control, (request, status, cause) =>
        {
            lock (served.Failures)
            {
                served.Failures.Add((request, status, cause.Message));
            }
        });
        return served;
    }

    /// <summary>Over TCP.</summary>
    public HttpClient Connect(string? token = null, SocketsHttpHandler? handler = null)
    {
        HttpClient client = new(handler ?? new SocketsHttpHandler()) { BaseAddress = Url };
        client.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        _clients.Add(client);
        return client;
    }

    /// <summary>As the command line does.</summary>
    public HttpClient ConnectLocally()
    {
        HttpClient client = new(OwnSocket.Handler(SocketPath)) { BaseAddress = new Uri("http://meshnet") };
        _clients.Add(client);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await Server.DisposeAsync();
        _directory.Dispose();
    }
}
