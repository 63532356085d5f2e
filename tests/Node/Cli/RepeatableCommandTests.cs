using System.Text.Json;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Cli;

public sealed class RepeatableCommandTests : IDisposable
{
    private const string Networks = """[{"Id":"abc","Name":"demo","Subnet":"10.0.0.0/24","Vni":1,"Endpoints":0,"Internal":false,"State":"open","CreatedOn":"one"}]""";

    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _output = new();
    private readonly LineWriter _error = new();

    private string SocketPath => Path.Combine(_directory.Path, "meshnet.sock");

    public void Dispose()
    {
        _output.Dispose();
        _error.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("--wait one two")]
    [InlineData("one two --wait")]
    [InlineData("--wait 10m one two")]
    public async Task A_join_waits_for_the_daemon(string arguments)
    {
        string token = Path.Combine(_directory.Path, "token");
        await File.WriteAllTextAsync(token, "the-token");
        await using ScriptedDaemon daemon = new(SocketPath, new Dictionary<string, string> { ["/meshnet/join"] = """{"Message":"joined"}""" });

        Task<int> join = RunAsync($"join --token-file {token} {arguments}");
        Assert.Contains("still trying: the meshnet daemon is not running", await _error.NextAsync(), StringComparison.Ordinal);
        await daemon.StartAsync();

        Assert.Equal(0, await join);
        Assert.Contains("\"Address\":\"one two\"", Assert.Single(daemon.Asked), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_existing_network_is_not_created_again_and_its_difference_is_told()
    {
        await using ScriptedDaemon daemon = new(SocketPath, new Dictionary<string, string> { ["/meshnet/networks"] = Networks });
        await daemon.StartAsync();

        Assert.Equal(0, await RunAsync("network create --if-not-exists --internal DEMO"));

        Assert.Equal(("abc\n", "GET /meshnet/networks"), (_output.ToString(), Assert.Single(daemon.Asked)));
        Assert.EndsWith("differs: Internal is false, not true", await _error.NextAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""[{"Name":"demo"}]""", 0, "demo: unchanged")]
    [InlineData("""[{"Name":"demo","Subnet":"10.1.0.0/24"}]""", 1, "demo: differs: Subnet is 10.0.0.0/24, not 10.1.0.0/24")]
    [InlineData("[]", 0, "demo: not in the file, kept")]
    public async Task Apply_changes_no_existing_network_and_fails_if_one_differs(string file, int exit, string says)
    {
        string path = Path.Combine(_directory.Path, "networks.json");
        await File.WriteAllTextAsync(path, file);
        await using ScriptedDaemon daemon = new(SocketPath, new Dictionary<string, string> { ["/meshnet/networks"] = Networks });
        await daemon.StartAsync();

        Assert.Equal(exit, await RunAsync($"network apply {path}"));

        Assert.Equal(($"{says}\n", "GET /meshnet/networks"), (_output.ToString(), Assert.Single(daemon.Asked)));
    }

    [Fact]
    public async Task The_token_is_printed_as_json()
    {
        await using ScriptedDaemon daemon = new(
            SocketPath, new Dictionary<string, string> { ["/meshnet/token"] = """{"Message":"echo MNET1-A | meshnet join --token - 192.0.2.1"}""" });
        await daemon.StartAsync();

        Assert.Equal(0, await RunAsync("token --json"));

        using JsonDocument json = JsonDocument.Parse(_output.ToString());
        Assert.Equal(("MNET1-A", "192.0.2.1"), (json.RootElement.GetProperty("Token").GetString(), json.RootElement.GetProperty("Address").GetString()));
    }

    private Task<int> RunAsync(string line) => CommandTree.Create().Parse($"--socket {SocketPath} {line}").InvokeAsync(new() { Output = _output, Error = _error });
}
