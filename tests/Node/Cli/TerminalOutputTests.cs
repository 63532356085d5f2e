using System.CommandLine;
using System.Text.Json;
using MeshNet.Architecture.Tests;
using MeshNet.Cli;
using MeshNet.Cli.Hosts;
using MeshNet.Contracts;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Cli;

/// <summary>What a person at a terminal reads, and what a script gets through a pipe instead.</summary>
public sealed class TerminalOutputTests : IDisposable
{
    private static readonly NodeRow s_home = new("11111111", "home", "alive", "192.168.1.10:7947", "192.168.1.10", "0.3.0+384aca21", 2, Self: true, Voter: true);

    private static readonly NodeRow s_office =
        s_home with { Id = "22222222", Name = "office", Self = false, Path = "relayed", Relay = "cloud", RoundTripMs = 24.3, Encryption = "WireGuard" };

    private static readonly StatusReport s_status = new(
        "0.3.0", "ready", "home", "1", "c", "192.0.2.1:7947", 3, 3, 1, 3, "version 28", [], [], ImmutableSortedDictionary<string, long>.Empty)
    {
        Admin = "3 of 3 hosts together",
    };

    private readonly TemporaryDirectory _directory = new();

    private readonly Dictionary<string, string> _answers = new()
    {
        ["/meshnet/epoch"] = """{"Epoch":1,"Voters":2,"Removals":[]}""",
        ["/meshnet/all/vitals"] = "",
    };

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Text_is_escaped_and_wrapped_the_same_when_its_write_can_be_cancelled()
    {
        const string Text = "a name with \u001b[2J and 🐳 in it";
        using StringWriter plain = new();
        using StringWriter cancellable = new();
        using TerminalWriter first = new(plain) { Width = 20 };
        using TerminalWriter second = new(cancellable) { Width = 20 };

        await first.WriteLineAsync(Text);
        first.Write(Text);
        await second.WriteLineAsync(Text, CancellationToken.None);
        await second.WriteAsync(Text, CancellationToken.None);

        Assert.Equal(plain.ToString(), cancellable.ToString());
        Assert.DoesNotContain('\u001b', cancellable.ToString());
    }

    [Fact]
    public async Task Status_begins_with_the_problems_and_has_the_same_words_in_a_pipe()
    {
        Answer(s_status with { ProblemDetails = [ProblemDetail.OfText("no packet crosses hosts")] });

        string[] read = await RunAsync(isTerminal: true, "status");
        string[] piped = await RunAsync(isTerminal: false, "status");

        Assert.Equal(["problem:    no packet crosses hosts", "", "meshnet:    0.3.0"], read[..3]);
        Assert.Equal(["state:      ready (1 problem)", "host:       home (1)", "mesh:       c"], read[3..6]);
        Assert.Contains("hosts:      3 alive of 3", read);
        Assert.Empty(read.Except([.. piped, ""]));
        Assert.Contains("admin:      3 of 3 hosts together", piped);
    }

    [Fact]
    public async Task The_status_of_a_full_host_fits_a_screen_and_scripts_get_every_line()
    {
        int[] hundred = [.. Enumerable.Range(1, 100)];
        StatusReport full = s_status with
        {
            Published = [.. hundred.Select(number => new PublishedRow($"c{number}", 80, "tcp", $"0.0.0.0:{number}"))],
            Paths = [.. hundred.Select(number => new WayRow($"n{number}", "far", "", number > 1 ? "" : "of a router"))],
            ProblemDetails = [.. hundred.Select(number => Detail("common", number)), Detail("rare", 1)],
            NoticeDetails = [.. hundred.Select(number => Detail("usual", number)), Detail("odd", 1), Detail("last", 1)],
        };
        Answer(full);

        string[] read = await RunAsync(isTerminal: true, "status");

        Assert.InRange(read.Length, 1, 23);
        Assert.Equal(["problem:    c1 [common], and 99 more of this kind", "problem:    c1 [rare]", ""], read[..3]);
        Assert.Equal(
            [
                "path:       99 direct, 1 through VXLAN", "port:       100 published", "docker:     version 28",
                "notice:     not shown: 100 usual, 1 odd, 1 last", "Long lists are summed up: --full shows everything.",
            ],
            read[^5..]);
        string[][] unabridged = [await RunAsync(false, "status"), await RunAsync(true, "status", "--full")];
        foreach (string[] whole in unabridged)
        {
            Assert.Equal(101, whole.Count(line => line.StartsWith("problem: ", StringComparison.Ordinal)));
            Assert.Equal(100, whole.Count(line => line.Contains(" 80/tcp -> ", StringComparison.Ordinal)));
            Assert.Equal(100, whole.Count(line => line.Contains(" to far: ", StringComparison.Ordinal)));
            Assert.Equal(102, whole.Count(line => line.StartsWith("notice: ", StringComparison.Ordinal)));
            Assert.Equal("notice:     c1 [last]", whole[^1]);
        }

        Answer(full with { ProblemDetails = [] });
        Assert.Equal(
            ["notice:     c1 [usual]", "notice:     c1 [odd]", "notice:     not shown: 99 usual, 1 last"],
            (await RunAsync(isTerminal: true, "status"))[^4..^1]);

        static ProblemDetail Detail(string code, int number) => ProblemDetail.OfText($"c{number}") with { Code = code };
    }

    [Fact]
    public async Task A_host_that_is_being_removed_is_not_called_dead_or_unreachable()
    {
        Answer(s_status);
        Answer(s_home, s_office with { Status = "dead", BeingRemoved = true });
        _answers["/meshnet/all/status"] = """{"Host":"office","Node":"22222222","Error":"office is unreachable"}""";

        Assert.Matches("^office +being removed ", (await RunAsync(isTerminal: true, "node", "ls"))[2]);
        Assert.StartsWith("office is being removed", (await RunAsync(isTerminal: true, "status", "--all"))[0]);
        Assert.Matches(" office +being removed ", (await RunAsync(isTerminal: false, "node", "ls"))[2]);
    }

    [Theory]
    [InlineData(HostState.Removed, 1)]
    [InlineData(HostState.ShutOut, 1)]
    [InlineData(HostState.Ready, 0)]
    public async Task A_host_that_the_others_ignore_says_that_they_may_be_running(string state, int lines)
    {
        Answer(s_status with { State = state });
        Answer(s_home, s_office with { Status = "dead" });

        foreach (bool isTerminal in new[] { true, false })
        {
            string[] read = await RunAsync(isTerminal, "node", "ls");
            Assert.Equal(lines, read.Count(line => line.StartsWith($"this host is {state}, so it cannot tell")));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_plain_path_and_an_untested_subject_have_one_word_each(bool isTerminal)
    {
        Answer(s_home, s_office with { Encryption = PathSummary.Clear });
        _answers["/meshnet/all/doctor"] = """
            {"Host":"a","Node":"1","Status":200,"Answer":[{"Matter":"x","Seen":"y","Findings":[],"IsIncomplete":true}]}

            """;

        Assert.Contains(" unencrypted", (await RunAsync(isTerminal, "node", "ls"))[2], StringComparison.Ordinal);
        Assert.Contains("unsure  x: y", await RunAsync(isTerminal, "doctor", "--all"));
    }

    [Fact]
    public async Task One_voter_is_singular()
    {
        Answer(s_home);
        _answers["/meshnet/epoch"] = """{"Epoch":4,"Voters":1,"Removals":[]}""";

        Assert.Equal("epoch 4, 1 voter", (await RunAsync(isTerminal: false, "node", "ls"))[^1]);
    }

    [Fact]
    public async Task The_status_of_all_hosts_begins_with_the_problems_and_the_silent_hosts()
    {
        Answer(s_home, s_office);
        string status = JsonSerializer.Serialize(s_status with { ProblemDetails = [ProblemDetail.OfText("no packet crosses hosts")] }, new ModelJson(new JsonSerializerOptions()).StatusReport);
        _answers["/meshnet/all/status"] = $$"""
            {"Host":"home","Node":"1","Status":200,"Answer":{{status}}}
            {"Host":"office","Node":"2","Error":"office did not respond"}

            """;

        string[] read = await RunAsync(isTerminal: true, "status", "--all");

        Assert.Equal(
            ["problem on home: no packet crosses hosts", "office did not respond", "home: ready (1 problem)"],
            read.Select(line => line.Split(';')[0]));
    }

    [Theory]
    [InlineData("3 of 3 hosts together", false)]
    [InlineData("2 of 3 hosts together", true)]
    [InlineData("not running: out of memory", true)]
    public async Task Status_mentions_the_admin_cluster_only_while_it_is_incomplete(string admin, bool isShown)
    {
        Answer(s_status with { Admin = admin });

        Assert.Equal(isShown, (await RunAsync(isTerminal: true, "status")).Any(line => line.Contains(admin, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_list_of_hosts_hides_former_ones_unless_all_are_asked_for()
    {
        Answer(s_office, s_home, s_office with { Id = "33333333", Status = "left" }, s_office with { Id = "44444444", Status = "removed" });

        Assert.Equal(
            [
                "NAME     STATUS   ADDRESS        PATH               RTT       ENCRYPTION   VERSION",
                "home     alive    192.168.1.10   this host          -         -            0.3.0",
                "office   alive    192.168.1.10   relayed by cloud   24.3 ms   WireGuard    0.3.0",
                "2 former hosts are hidden: --all shows everything",
            ],
            await RunAsync(isTerminal: true, "node", "ls"));
        string[] piped = await RunAsync(isTerminal: false, "node", "ls");
        Assert.Matches("^ID +NAME +STATUS +VOTES +ADDRESS +VTEP +ENDPOINTS +VERSION +UPTIME ", piped[0]);
        Assert.StartsWith("44444444", piped[4], StringComparison.Ordinal);
        Assert.Equal(piped, await RunAsync(isTerminal: true, "node", "ls", "--all"));
        Assert.Equal(await RunAsync(isTerminal: false, "node", "ls", "--json"), await RunAsync(isTerminal: true, "node", "ls", "--json"));
    }

    [Fact]
    public async Task The_readme_shows_the_list_of_hosts_as_it_is_printed()
    {
        string readme = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "README.md"));
        string[] shown = readme.Split("$ meshnet node ls\n")[1].Split("\n```")[0].Split('\n');

        // lab/pictures measures the round trips anew each time, so only they are taken from the README.
        double[] roundTrips = [.. shown[2..].Select(line => double.Parse(line.Split(" ms ")[0].Split(' ')[^1], CultureInfo.InvariantCulture))];
        NodeRow self = s_home with { Name = "docker-node1", Address = "192.168.205.10:7947", Version = ProductVersion.Text };
        NodeRow other = self with { Self = false };
        Answer(
            self,
            other with { Name = "docker-node2", Address = "192.168.205.11:7947", Path = "lan", RoundTripMs = roundTrips[0], Encryption = PathSummary.Clear },
            other with { Name = "docker-node3", Address = "192.168.1.10:7947", Path = "direct", RoundTripMs = roundTrips[1], Encryption = PathSummary.WireGuard });

        Assert.Equal(shown, await RunAsync(isTerminal: true, "node", "ls"));
    }

    [Fact]
    public async Task Two_hosts_of_one_name_are_told_apart_by_their_ids()
    {
        Answer(s_status);
        Answer(s_home, s_office, s_office with { Id = "33333333", Status = "dead" });

        Assert.Matches("^33333333 +office +dead ", (await RunAsync(isTerminal: true, "node", "ls"))[3]);
    }

    [Theory]
    [InlineData(12, false)]
    [InlineData(24, false)]
    [InlineData(253, true)]
    public async Task The_list_of_hosts_fits_100_columns(int nameLength, bool isCut)
    {
        string name = new('n', nameLength);
        Answer(s_home, s_office with { Name = name, Relay = name, NarrowMtu = 1230, Address = "[2001:db8:1234:5678:9abc:def0:1234:5678]:7947" });

        string[] lines = await RunAsync(isTerminal: true, "node", "ls");

        Assert.All(lines, line => Assert.InRange(line.Length, 1, 100));
        Assert.Matches(isCut ? "^n+… +alive +relayed by n+… +WireGuard$" : $"^{name} +alive .*relayed by {name}, MTU 1230 .*WireGuard", lines[2]);
    }

    [Fact]
    public async Task Apply_counts_the_other_networks_and_ends_with_what_is_wrong()
    {
        string[] names = ["wrong", "right", "other", "another"];
        _answers["/meshnet/networks"] = JsonSerializer.Serialize(
            [.. names.Select(name => new NetworkRow("1", name, "10.0.0.0/24", 1, 0, Internal: false, "open", "home"))], ModelJson.Default.NetworkRowArray);
        string file = Path.Combine(_directory.Path, "networks.json");
        await File.WriteAllTextAsync(file, """[{"Name":"wrong","Internal":true},{"Name":"right"}]""");
        const string Wrong = "wrong: differs: Internal is false, not true";

        Assert.Equal(["right: unchanged", "2 other networks: not in the file, kept", Wrong], await RunAsync(isTerminal: true, "network", "apply", file));
        Assert.Equal(
            ["right: unchanged", "other: not in the file, kept", "another: not in the file, kept", Wrong], await RunAsync(isTerminal: false, "network", "apply", file));
    }

    [Fact]
    public async Task Help_begins_with_init_and_join_and_lists_every_command()
    {
        string[] lines = await RunAsync(isTerminal: true, "--help");
        string[] listed = [.. lines.Where(line => line is [' ', ' ', >= 'a' and <= 'z', ..]).Select(line => line.Trim().Split("  ")[0])];
        string[] nested = ["node ls", "node rm", "node drain", "node resume", "service update"];

        Assert.Equal(["init", "join"], listed[..2]);
        Assert.Equal(
            CommandTree.Create().Subcommands.Where(command => !command.Hidden).Select(command => command.Name).Concat(nested).Order(StringComparer.Ordinal),
            listed.Order(StringComparer.Ordinal));
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 100));
        Assert.Contains(await RunAsync(isTerminal: true, "node", "rm", "--help"), line => line.Contains("--assert-off", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_obstacle_to_leaving_is_named()
    {
        EndpointRow web = new("1", "demo", "web", "10.0.0.2", "", "home", "c", "none");
        EndpointRow[] endpoints =
            [web, web with { Network = "back" }, web with { Name = "db", Node = "office" }, web with { IsHost = true }, web with { Name = "phone", IsClient = true }];
        EpochRow epoch = new(2, 2, [new("33333333", "cloud", 2, "home", "home", Settled: false, [])]);

        Assert.Collection(
            LeaveObstacles.Of([s_home, s_office with { Status = "dead" }], endpoints, epoch),
            text => Assert.Contains("containers on networks of the mesh (web)", text, StringComparison.Ordinal),
            text => Assert.Contains("exposes networks (demo)", text, StringComparison.Ordinal),
            text => Assert.Contains("clients (phone)", text, StringComparison.Ordinal),
            text => Assert.Contains("removal of cloud", text, StringComparison.Ordinal),
            text => Assert.Contains("unreachable ones (office)", text, StringComparison.Ordinal));
        Assert.Empty(LeaveObstacles.Of([s_home, s_office with { Status = "dead" }], [], new(1, 3, [])));
    }

    [Theory]
    [InlineData("stauts", "'meshnet' has no command 'stauts'. Did you mean 'meshnet status'?")]
    [InlineData("hosts", "Did you mean 'meshnet node ls'?")]
    [InlineData("node lst", "Did you mean 'meshnet node ls'?")]
    [InlineData("network delete demo", "Did you mean 'meshnet network rm'?")]
    [InlineData("expose demo", "Did you mean 'meshnet network expose'?")]
    [InlineData("status --jsno", "has no option '--jsno'. Did you mean 'meshnet status --json'?")]
    [InlineData(
        "import --from x",
        "meshnet: --from: Argument 'x' not recognized. Must be one of: 'bridge', 'swarm', 'kv', 'mesh'")]
    [InlineData("import --from", "meshnet: Required argument missing for option: '--from'.")]
    [InlineData("token create --uses many", "meshnet: --uses takes a number from 1 to 10000, not 'many'")]
    [InlineData("token create --uses", "meshnet: Required argument missing for option: '--uses'.")]
    [InlineData("xyzzy", "has no command 'xyzzy'.")]
    public void A_mistyped_command_gets_two_lines_with_a_suggestion(string line, string expected)
    {
        using StringWriter error = new();

        Assert.True(UsageErrors.Report(CommandTree.Create().Parse(line), error));

        string[] lines = error.ToString().TrimEnd().Split('\n');
        Assert.Equal(2, lines.Length);
        Assert.EndsWith(expected, lines[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node list")]
    [InlineData("ingress list --all")]
    [InlineData("network")]
    [InlineData("trace --help")]
    public void An_alias_or_a_request_for_help_is_no_usage_error(string line) =>
        Assert.False(UsageErrors.Report(CommandTree.Create().Parse(line), TextWriter.Null));

    [Fact]
    public void A_long_line_wraps_between_words_below_its_column_and_keeps_a_command_whole() => Assert.Equal(
        [
            "problem:    the host's packets are lost",
            "            on their way: run",
            "            'meshnet doctor --all'.",
        ],
        WordWrap.Lines("problem:    the host's packets are lost on their way: run 'meshnet doctor --all'.", 40));

    [Fact]
    public void A_line_does_not_wrap_within_an_escaped_word() => Assert.Equal(
        ["use --label", @"  a=it\'s\ one\ word", "  or", @"  'docker start it\'s me'"],
        WordWrap.Lines(@"use --label a=it\'s\ one\ word or 'docker start it\'s me'", 20));

    [Fact]
    public async Task Init_tells_a_person_the_next_steps_and_gives_a_script_only_the_join_command()
    {
        _answers["/meshnet/init"] = """{"Message":"meshnet join\n# a note"}""";

        string[] read = await RunAsync(isTerminal: true, "init");

        Assert.Equal(["Created a mesh, with this host as its first member.", "Note: a note"], read[..2]);
        Assert.Contains("  meshnet join", read);
        Assert.Equal(["meshnet join"], await RunAsync(isTerminal: false, "init"));
    }

    private void Answer(StatusReport status) => _answers["/meshnet/status"] = JsonSerializer.Serialize(status, ModelJson.Default.StatusReport);

    private void Answer(params NodeRow[] nodes) => _answers["/meshnet/nodes"] = JsonSerializer.Serialize(nodes, ModelJson.Default.NodeRowArray);

    private async Task<string[]> RunAsync(bool isTerminal, params string[] command)
    {
        string socket = Path.Combine(_directory.Path, Path.GetRandomFileName());
        await using ScriptedDaemon daemon = new(socket, _answers);
        await daemon.StartAsync();
        using StringWriter output = new();
        RootCommand root = CommandTree.Create(new() { IsTerminal = _ => isTerminal });
        await root.Parse([.. command, "--socket", socket]).InvokeAsync(new() { Output = output, Error = TextWriter.Null });
        return output.ToString().TrimEnd('\n').Split('\n');
    }
}
