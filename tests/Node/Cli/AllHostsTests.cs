using System.CommandLine;
using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Node.Tests.Storage;
using MeshNet.Protocol.Membership;

namespace MeshNet.Node.Tests.Cli;

/// <summary>What commands make of the answers of all hosts, and of those that do not answer.</summary>
public sealed class AllHostsTests : IDisposable
{
    private const string Silent = """{"Host":"c","Node":"33333333","Error":"c (192.0.2.3:7947) did not respond within 2 s"}""";

    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _output = new();
    private readonly StringWriter _error = new();
    private readonly List<string> _asked = [];
    private string _nodes = Nodes(ProductVersion.Text);
    private string _status = Status();

    private string[] Lines => _output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Each_host_has_its_line_and_a_problem_that_several_see_is_said_once()
    {
        int exit = await Run("status", [Answer("a", Status("the disk is full", "c is away")), Silent, Answer("b", Status("c is away"))], "status", "--all");

        Assert.Equal(
            [
                "a: ready (2 problems); hosts alive: 2 of 3, networks: 4, endpoints: 5, docker: version 28",
                "c (192.0.2.3:7947) did not respond within 2 s",
                "b: ready (1 problem); hosts alive: 2 of 3, networks: 4, endpoints: 5, docker: version 28",
                "problem on a: the disk is full",
                "problem on a, b: c is away",
            ],
            Lines);
        Assert.Equal((1, "meshnet: no answer from c; something is wrong on a, b\n"), (exit, _error.ToString()));
        Assert.Contains("GET /meshnet/all/status?timeout=2000ms", _asked);
    }

    [Fact]
    public async Task A_host_that_was_shut_down_is_a_notice_and_fails_neither_status_nor_doctor()
    {
        StatusReport healthy = JsonSerializer.Deserialize(Status(), ModelJson.Default.StatusReport)!;
        Problem notice = MemberProblems.ShutDown.Raise("c", "c");
        _status = JsonSerializer.Serialize(
            healthy.With([notice]), new ModelJson(new JsonSerializerOptions()).StatusReport);

        Assert.Equal(0, await Run("status", [Answer("b", _status), Silent, Answer("a", _status)], "status", "--all"));
        Assert.Equal($"notice on a, b: {ProblemDetail.Of(notice)}", Lines[^1]);
        Assert.Equal(0, await Run("doctor", [Answer("a", "[]"), Silent], "doctor", "--all"));

        _status = Status();
        Assert.Equal(1, await Run("doctor", [Answer("a", "[]"), Silent], "doctor", "--all"));
    }

    [Fact]
    public async Task When_all_answer_and_are_well_the_exit_code_says_so()
    {
        Assert.Equal(0, await Run("status", [Answer("a", Status()), Answer("b", Status())], "status", "--all", "--timeout", "500ms"));
        Assert.Equal("", _error.ToString());
        Assert.Contains("GET /meshnet/all/status?timeout=500ms", _asked);
    }

    [Fact]
    public async Task As_json_each_host_has_a_line()
    {
        Assert.Equal(1, await Run("status", [Answer("a", Status()), Silent], "status", "--all", "--json"));

        HostLine[] lines = [.. Lines.Select(line => JsonSerializer.Deserialize(line, LineJson.Default.HostLine)!)];
        Assert.Equal(["a", "c"], lines.Select(line => line.Host));
        Assert.Equal("ready", lines[0].Answer!.Value.GetProperty("State").GetString());
        Assert.Contains("did not respond", lines[1].Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Silent)]
    [InlineData("""{"Host":"c","Node":"33333333","Status":404,"Answer":{"Error":"there is no route"}}""")]
    [InlineData("""{"Host":"c","Node":"33333333","Status":200,"Answer":{"State":7}}""")]
    public async Task A_host_of_another_version_is_named_as_such(string line)
    {
        _nodes = Nodes("0.0.9");

        Assert.Equal(1, await Run("status", [line], "status", "--all"));

        Assert.StartsWith("c runs meshnet 0.0.9, which does not support this request", Assert.Single(Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_is_shown_with_its_reason()
    {
        Assert.Equal(1, await Run("config", ["""{"Host":"c","Node":"33333333","Status":503,"Answer":{"Error":"the disk is full"}}"""], "config", "--all"));
        Assert.Equal("c: the disk is full", Lines[0]);
        Assert.Equal("meshnet: refused by c\n", _error.ToString());
    }

    [Fact]
    public async Task Settings_are_shown_where_hosts_differ()
    {
        string[] answers =
        [
            Answer("b", Settings(("meshnet.log-level", "debug"), ("meshnet.gossip-port", "7947"))),
            Answer("a", Settings(("meshnet.log-level", "info"), ("meshnet.gossip-port", "7947"))),
            Answer("c", Settings(("meshnet.log-level", "info"), ("meshnet.gossip-port", "7947"), ("meshnet.new", "1"))),
        ];
        Assert.Equal(0, await Run("config", answers, "config", "--all"));
        Assert.Equal(
            [
                "SETTING             VALUE         HOSTS",
                "meshnet.log-level   info          a, c",
                "meshnet.log-level   debug         b",
                "meshnet.new         (not known)   a, b",
                "meshnet.new         1             c",
            ],
            Lines);

        _output.GetStringBuilder().Clear();
        Assert.Equal(0, await Run("config", answers[1..2], "config", "--all"));
        Assert.Equal(["the settings are the same on a"], Lines);
    }

    [Fact]
    public async Task The_doctor_s_findings_stand_below_their_host()
    {
        Diagnosis[] ill = [new("clock", "", [new("it is late", "timedatectl set-ntp true")]), new("kernel", "all there", [])];
        string answer = JsonSerializer.Serialize(ill, new ModelJson(new JsonSerializerOptions()).DiagnosisArray);

        Assert.Equal(1, await Run("doctor", [Answer("a", answer)], "doctor", "--all"));

        Assert.Equal(["a:", "WRONG   clock: it is late", "        fix: timedatectl set-ntp true", "ok      kernel: all there"], Lines);
        Assert.Equal("meshnet: something is wrong on a\n", _error.ToString());
    }

    [Fact]
    public async Task A_level_is_sent_to_all()
    {
        Assert.Equal(0, await Run("log-level", [Answer("a", """{"Message":"logs from debug up"}""")], "log-level", "debug", "--all"));
        Assert.Equal(["a: logs from debug up"], Lines);
        Assert.Contains("""POST /meshnet/all/log-level?timeout=2000ms {"Level":"debug"}""", _asked);
    }

    [Fact]
    public async Task A_daemon_that_stalls_itself_is_not_waited_for()
    {
        Assert.Equal(1, await Run("another", [], "status", "--all", "--timeout", "1ms"));
        Assert.Equal("meshnet: the daemon of this host timed out while querying the other hosts: see 'meshnet status' and its log\n", _error.ToString());
    }

    [Theory]
    [InlineData("--timeout is '2 h': give a time up to 1m", "status", "--all", "--timeout", "2 h")]
    [InlineData("--timeout is 'soon': give a time up to 1m", "status", "--all", "--timeout", "soon")]
    [InlineData("--timeout is 'soon': give a time up to 1m", "node", "ls", "--timeout", "soon")]
    [InlineData("add --all to query them", "status", "--timeout", "2s")]
    [InlineData("name two containers", "trace", "web", "")]
    [InlineData("--gossip-port is for this host only", "doctor", "--all", "--gossip-port", "1")]
    public async Task What_cannot_be_is_refused_with_a_sentence(string says, params string[] command)
    {
        Assert.Equal(1, await Run("status", [], command));
        Assert.Contains(says, _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_list_of_hosts_shows_what_they_say_of_themselves()
    {
        string[] answers =
        [
            Answer("a", """{"Version":"0.1.0","UptimeSeconds":93784,"MemoryBytes":109000000,"Clock":"2026-12-18T12:00:00Z"}""", node: "11111111"),
            Answer("c", """{"Version":"0.1.0","UptimeSeconds":59,"MemoryBytes":98700000,"Clock":"2026-12-18T13:00:00Z"}"""),
        ];
        Assert.Equal(0, await Run("vitals", answers, "node", "ls"));

        Assert.Matches("VERSION +UPTIME    MEMORY   CLOCK +PATH +RTT +ENCRYPTION$", Lines[0]);
        Assert.Matches("   1 d 2 h   109 MB   0 s +- +- +-$", Lines[1]);
        Assert.EndsWith("   59 s      98 MB    +3600.0 s   relayed by b   12.3 ms   -", Lines[2], StringComparison.Ordinal);
    }

    private static string Answer(string host, string answer, string node = "33333333") =>
        $$"""{"Host":"{{host}}","Node":"{{node}}","Status":200,"Answer":{{answer}}}""";

    private static string Status(params string[] problems) => JsonSerializer.Serialize(
        new StatusReport("0.1.0", "ready", "", "", "", "", 2, 3, 4, 5, "version 28", [.. problems], [], ImmutableSortedDictionary<string, long>.Empty)
        {
            ProblemDetails = [.. problems.Select(ProblemDetail.OfText)],
        },
        new ModelJson(new JsonSerializerOptions()).StatusReport);

    private static string Settings(params (string Key, string Value)[] settings) => JsonSerializer.Serialize(
        [.. settings.Select(setting => new SettingRow(setting.Key, setting.Value, "default"))], new ModelJson(new JsonSerializerOptions()).SettingRowArray);

    /// <summary>This host and one of a version.</summary>
    private static string Nodes(string version)
    {
        NodeRow own = new("11111111", "a", "alive", "", "", ProductVersion.Text, 0, Self: true, Voter: true);
        NodeRow other = own with { Id = "33333333", Name = "c", Version = version, Self = false, Path = "relayed", Relay = "b", RoundTripMs = 12.34 };
        return JsonSerializer.Serialize([own, other], ModelJson.Default.NodeRowArray);
    }

    private async Task<int> Run(string question, string[] lines, params string[] command)
    {
        string socket = Path.Combine(_directory.Path, "cli.sock");
        File.Delete(socket);
        await using ScriptedDaemon daemon = new(socket, new Dictionary<string, string>
        {
            ["/meshnet/nodes"] = _nodes,
            ["/meshnet/status"] = _status,
            ["/meshnet/epoch"] = """{"Epoch":1,"Voters":2,"Removals":[]}""",
            [$"/meshnet/all/{question}"] = string.Concat(lines.Select(line => line + "\n")),
        });
        await daemon.StartAsync();
        InvocationConfiguration configuration = new() { Error = _error, Output = _output };
        int exit = await CommandTree.Create().Parse([.. command, "--socket", socket]).InvokeAsync(configuration);
        _asked.AddRange(daemon.Asked);
        return exit;
    }
}
