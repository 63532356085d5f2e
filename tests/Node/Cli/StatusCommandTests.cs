using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Node.Tests.Storage;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Node.Tests.Cli;

/// <summary>What <c>meshnet status</c> makes of a daemon's answer.</summary>
public sealed class StatusCommandTests : IDisposable
{
    private static readonly StatusReport Report = new(
        "0.1.0", "ready", "docker-node1", "1", "c", "192.0.2.1:7947", 3, 3, 1, 3, "version 28", [], [], ImmutableSortedDictionary<string, long>.Empty);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_way_to_each_host_is_said_with_the_reason_for_the_longer_one()
    {
        string words = await Print(JsonSerializer.Serialize(
            Report with { Paths = [new("fast", "docker-node2", "direct", ""), new("fast", "docker-node3", "vxlan", "the router 192.0.2.254 is between")] },
            ModelJson.Default.StatusReport));

        Assert.Contains("path:       fast to docker-node2: direct\n", words, StringComparison.Ordinal);
        Assert.Contains(
            "path:       fast to docker-node3: through VXLAN, because the router 192.0.2.254 is between\n", words);
    }

    [Fact]
    public async Task A_users_text_reaches_the_terminal_without_escape_codes_and_forges_no_line()
    {
        string words = await Print(JsonSerializer.Serialize(
            Report with { ProblemDetails = [ProblemDetail.OfText("network no\e[2J\u009bpe\r\nstate:      forged")], Node = "host\u202e" }, ModelJson.Default.StatusReport));

        Assert.Contains(@"problem:    network no\u001b[2J\u009bpe\u000d\u000astate:      forged", words, StringComparison.Ordinal);
        Assert.Single(words.Split('\n'), line => line.StartsWith("state:", StringComparison.Ordinal));
        Assert.All(words, character => Assert.True(character is '\n' or (>= ' ' and <= '~')));
    }

    [Fact]
    public async Task Only_with_check_does_a_problem_change_the_exit_code()
    {
        string broken = JsonSerializer.Serialize(Report.With([MeshProblems.StoreUnwritable.Raise("", "the disk is full")]), ModelJson.Default.StatusReport);
        string noticed = JsonSerializer.Serialize(Report.With([MeshProblems.RowDropped.Raise("", (bucket: "log", error: "short"))]), ModelJson.Default.StatusReport);

        Assert.Contains("problem:    the disk is full [store-unwritable]\n", await Print(broken), StringComparison.Ordinal);
        Assert.Equal((1, 0, 1), ((await Run(broken, "--check")).Exit, (await Run(noticed, "--check")).Exit, (await Run(broken, "--check", "--json")).Exit));
    }

    private async Task<string> Print(string answer)
    {
        (int exit, string output, string error) = await Run(answer);
        Assert.Equal((0, ""), (exit, error));
        return output;
    }

    private async Task<(int Exit, string Output, string Error)> Run(string answer, params string[] options)
    {
        string socket = Path.Combine(_directory.Path, Path.GetRandomFileName());
        await using ScriptedDaemon daemon = new(socket, new Dictionary<string, string> { ["/meshnet/status"] = answer });
        await daemon.StartAsync();
        StringWriter output = new();
        StringWriter error = new();
        int exit = await CommandTree.Create().Parse(["status", "--socket", socket, .. options]).InvokeAsync(new() { Output = output, Error = error });
        return (exit, output.ToString(), error.ToString());
    }
}
