using System.Diagnostics;
using System.Text.RegularExpressions;
using MeshNet.Actors.Clients;
using MeshNet.Actors.Edges;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Policy;
using MeshNet.Actors.Transport;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Links;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Node.Tests.Reference;
using MeshNet.Node.Tests.Storage;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Policy;

namespace MeshNet.Node.Tests.Metrics;

/// <summary>What Prometheus is served, over a daemon whose actors say what the test wants. One class: instruments belong to the process.</summary>
public sealed partial class MetricsTests : DaemonTest, IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _client = new();
    private NodeDaemon? _daemon;
    private ManagementServer? _server;

    public async Task InitializeAsync()
    {
        _world.HasAdmin = true;
        _daemon = _world.Start();
        _server = await ManagementServer.StartAsync(
            Path.Combine(_directory.Path, "cli.sock"), new(new IPEndPoint(IPAddress.Loopback, 0), IsReadOnly: true, Token: null), _daemon, (_, _, _) => { });
        _client.BaseAddress = new Uri(_server.Urls.Single(url => url.Contains("127.0.0.1", StringComparison.Ordinal)));
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _server!.DisposeAsync();
        await _daemon!.DisposeAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_host_in_no_mesh_says_so_and_nothing_of_a_mesh()
    {
        string page = await Scrape();

        Assert.Contains("\nmeshnet_ready{} 0\n", page, StringComparison.Ordinal);
        Assert.Contains("\nmeshnet_problems{} 1\n", page, StringComparison.Ordinal);
        Assert.Contains("\nmeshnet_problems_by_code{code=\"not-in-mesh\",severity=\"critical\"} 1\n", page, StringComparison.Ordinal);
        Assert.DoesNotContain("meshnet_members", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_answer_has_the_figures_of_its_moment()
    {
        await _daemon!.InitAsync(new(), default);
        _world.Node.Repairs.Add("networks", 2);
        Assert.Contains("\nmeshnet_repairs_total{part=\"networks\"} 2\n", await Scrape(), StringComparison.Ordinal);

        _world.Node.Repairs.Add("networks", 1);
        _world.Node.Repairs.Add("tunnel", 4);

        Assert.Contains("\nmeshnet_repairs_total{part=\"networks\"} 3\n", await Scrape(), StringComparison.Ordinal);
        Assert.Contains("\nmeshnet_repairs_total{part=\"tunnel\"} 4\n", await Scrape(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_peer_has_one_series_for_its_present_path()
    {
        await _daemon!.InitAsync(new(), default);
        Sites.AnswerIn(_world.Node);
        string page = await Scrape();
        Assert.Contains("\nmeshnet_peer_path{id=\"55555555\",path=\"relayed\",peer=\"office\",relay=\"cloud\"} 1\n", page, StringComparison.Ordinal);
        Assert.Matches("\nmeshnet_peer_round_trip_seconds{id=\"55555555\",peer=\"office\"} 0.025", page);

        _world.Node.Answers[typeof(GetPaths)] = () => Sites.Paths with { Peers = Sites.Paths.Peers.SetItem(Sites.Office.Id, new(PathKind.Punched, IsTunnelled: true)) };

        page = await Scrape();
        Assert.Contains("\nmeshnet_paths{path=\"punched\"} 1\n", page, StringComparison.Ordinal);
        Assert.DoesNotContain("relay=\"cloud\"", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_mesh_has_series_only_for_the_pairs_that_are_not_plain()
    {
        await _daemon!.InitAsync(new(), default);
        Member[] plain = [.. Enumerable.Range(100, 200).Select(number => Sites.Host((uint)number, $"host{number}", "192.0.2.99:7947"))];
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members([.. plain, Sites.Office]);
        _world.Node.Answers[typeof(GetPaths)] = () => Sites.Paths with
        {
            Peers = Sites.Paths.Peers.AddRange(plain.Select(host => KeyValuePair.Create(host.Id, new PeerStatus(PathKind.Lan, IsTunnelled: false)))),
        };

        string[] lines = (await Scrape()).Split('\n');

        Assert.Contains("meshnet_paths{path=\"lan\"} 200", lines);
        Assert.Contains("office", Assert.Single(lines, line => line.StartsWith("meshnet_peer_path{", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", ReferencePage.Category)]
    public async Task The_reference_lists_every_metric_and_no_other()
    {
        await EverythingHappens();

        ReferencePage.Check("metrics.md", ReferencePage.Table(["Metric", "Meaning"], Rows(await Scrape())));
    }

    [Fact]
    [Trait("Category", ReferencePage.Category)]
    public async Task No_metric_and_no_label_of_a_release_is_lost()
    {
        await EverythingHappens();

        string[] lines = (await Scrape()).Split('\n');
        IEnumerable<string> types = lines.Where(line => line.StartsWith("# TYPE ", StringComparison.Ordinal)).Select(line => line["# TYPE ".Length..]);
        IEnumerable<string> labels = lines.Where(line => !line.StartsWith('#') && line.Contains('{', StringComparison.Ordinal))
            .SelectMany(line => LabelName().Matches(line).Select(label => $"{line.Split('{')[0]} label {label.Value}"));
        Surface.Check("metrics.txt", types.Concat(labels));
    }

    [Theory]
    [InlineData("GET", "/metrics?name=meshnet_members", HttpStatusCode.BadRequest)]
    [InlineData("POST", "/metrics", HttpStatusCode.MethodNotAllowed)]
    [InlineData("HEAD", "/metrics", HttpStatusCode.OK)]
    public async Task The_metrics_can_be_read_whole_and_nothing_else(string method, string path, HttpStatusCode expected)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), new Uri(path, UriKind.Relative));
        using HttpResponseMessage response = await _client.SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
    }

    /// <summary>A metric without a value is not served.</summary>
    private async Task EverythingHappens()
    {
        // The runtime has no heap sizes to tell before its first collection.
        GC.Collect();
        await _daemon!.InitAsync(new(), default);
        _world.Node.Answers[typeof(GetMembershipView)] = () => Sites.Members;
        _world.Node.Answers[typeof(GetPaths)] = () => Sites.Paths;
        _world.Node.Answers[typeof(GetTransportStatus)] = () => new TransportStatus(
            0, 0, 0, 0, ImmutableSortedDictionary<DropReason, long>.Empty.Add(DropReason.ForeignCluster, 1), 0, 0, PacketNetworkStatus.Empty)
        {
            Traffic = ImmutableSortedDictionary<WireType, Traffic>.Empty.Add(WireType.Push, new(1, 100, 2, 200)),
        };
        _world.Node.Answers[typeof(GetGossipStatus)] = () => new GossipStatus(true, HostStanding.Member, 0, 3, 4, null)
        {
            Addresses = [new AddressUse("demo", 1, 2, 3, 248)],
        };
        AttributesRecord crashes = AttributesRecord.None.With(CrashingContainer.Attribute, "proxy 443");
        _world.Node.Answers[typeof(GetMeshView)] = () => Sites.View with
        {
            Conflicts = [KeyProblems.RemovedHasKey.Raise("", "stolen")],
            Attributes = Sites.View.Attributes.SetItem(Sites.Home.Id, crashes),
        };
        ConnectionOwner web = new("web", "web", "demo", IsWatched: false);
        _world.Node.Answers[typeof(GetConnectionHistory)] = () => new RecordedConnections(
            [new(web, ConnectionDirection.Outbound, ConnectionOutcome.Refused, "192.168.1.1", "tcp/80", 3, default)],
            Now: default);
        EdgeRecord edge = new("cloud", "203.0.113.7", 7951, new(new byte[WireGuardKey.Length]));
        _world.Node.Answers[typeof(GetEdgesStatus)] = () =>
            new EdgesStatus([new(edge, EdgeState.Connected, []) { Peer = new(edge.Key) }], []);
        _world.Node.Answers[typeof(GetClientsStatus)] = () => new ClientsStatus(
            null,
            ImmutableSortedDictionary<string, ClientTraffic>.Empty.Add("laptop", new(new([.. new byte[WireGuardKey.Length]]), DateTimeOffset.UnixEpoch.AddDays(1), 1, 2)),
            []);
        using (NetlinkSocket kernel = NetlinkSocket.Open())
        {
            Assert.Null(new LinkOperations(kernel).Find("mn-no-such-link"));
        }

        // From the first request on somebody listens.
        await Scrape();
        long since = Stopwatch.GetTimestamp();
        Latencies.Converged(TimeSpan.FromMilliseconds(3));
        Latencies.PluginCalled("IpamDriver.RequestAddress", "done", since);
        Latencies.Queried("answered", since);
        Latencies.Committed("synced", since);
    }

    private async Task<string> Scrape()
    {
        using HttpResponseMessage response = await _client.GetAsync(new Uri("/metrics", UriKind.Relative));
        string page = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, page);
        Assert.Equal("text/plain", response.Content.Headers.ContentType?.MediaType);
        return page;
    }

    /// <summary>A row for each metric, as the document has it: its name with its labels, and its help.</summary>
    private static string[][] Rows(string page) =>
    [
        .. Help().Matches(page).Select(help =>
        {
            string name = help.Groups["name"].Value;
            string[] labels =
            [
                .. Regex.Matches(page, $$"""^{{name}}(_bucket)?\{(?<labels>[^}]*)\}""", RegexOptions.Multiline)
                    .SelectMany(series => LabelName().Matches(series.Groups["labels"].Value)).Select(label => label.Value)
                    .Where(label => label != "le").Distinct(),
            ];
            return new[] { $"`{name}{(labels.Length == 0 ? "" : $"{{{string.Join(", ", labels)}}}")}`", help.Groups["text"].Value };
        }).OrderBy(row => row[0], StringComparer.Ordinal),
    ];

    [GeneratedRegex(@"^# HELP (?<name>(meshnet|dotnet)_\w+) (?<text>.+)$", RegexOptions.Multiline)]
    private static partial Regex Help();

    [GeneratedRegex(@"\w+(?=="")")]
    private static partial Regex LabelName();
}
