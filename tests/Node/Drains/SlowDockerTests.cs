using System.Text.Json;
using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Features.Drains;
using MeshNet.Hosting.Configuration;
using MeshNet.Node.Tests.Cli;
using MeshNet.Node.Tests.Docker;
using MeshNet.Node.Tests.Storage;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Tests.Drains;

/// <summary>The daemon gives Docker 2 s for an inspection, and the commands ask again until their timeout.</summary>
public sealed class SlowDockerTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly StringWriter _output = new();
    private readonly Dictionary<string, string> _answers = new()
    {
        ["/meshnet/readiness/old"] = Readiness("old", ReadinessRow.Ready),
        ["/meshnet/resume"] = """{"Message":"resumed"}""",
        ["/meshnet/drain"] = """
            {"Message":"draining","Host":"a","Drain":"operator","Containers":[],"IngressConnections":0,
             "CacheSeconds":0,"OlderHosts":[]}
            """,
    };

    private int _reads;

    /// <summary>The stand-in for Compose creates this file at its <c>up</c>.</summary>
    private string Started => Path.Combine(_directory.Path, "started");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(EngineFault.TimedOut, RefusalCode.Timeout)]
    [InlineData(EngineFault.Unreachable, RefusalCode.Unavailable)]
    public async Task The_daemon_tells_a_late_Docker_from_an_absent_one(EngineFault fault, RefusalCode code)
    {
        DrainControl control = new(new FailingDocker(fault));

        ControlException failure =
            await Assert.ThrowsAsync<ControlException>(() => control.ReadinessAsync("old", CancellationToken.None));

        Assert.Equal(code, failure.Code);
    }

    [Theory]
    [InlineData("service wait old", "old listens")]
    [InlineData("service drain old", "drained old")]
    [InlineData("node drain", "drained a")]
    public async Task A_wait_and_a_drain_outlast_late_answers(string command, string outcome)
    {
        int exit = await Run(IsEveryOtherRead, command.Split(' '));

        Assert.Contains(outcome, _output.ToString(), StringComparison.Ordinal);
        Assert.Equal(0, exit);
    }

    [Theory]
    [InlineData("service wait old --timeout 1s")]
    [InlineData("service drain old --timeout 1s")]
    [InlineData("node drain --timeout 1s")]
    public async Task They_end_at_their_timeout_if_no_answer_comes(string command)
    {
        int exit = await Run(request => request.Method == "GET", command.Split(' '));

        Assert.Contains("Docker did not answer", _output.ToString(), StringComparison.Ordinal);
        Assert.Equal(1, exit);
    }

    [Theory]
    [InlineData(ReadinessRow.Ready, 0, "old")]
    [InlineData(ReadinessRow.Waiting, 1, "new")]
    public async Task An_update_and_its_undoing_outlast_late_answers(string state, int expected, string removed)
    {
        await using FakeDaemon docker = new(AnswerAsDockerAsync);
        SettingRow[] settings = [new("meshnet.docker-socket", docker.SocketPath, "default")];
        _answers["/meshnet/config"] = JsonSerializer.Serialize(settings, ModelJson.Default.SettingRowArray);
        _answers["/meshnet/readiness/new"] = Readiness("new", state);
        string compose = Path.Combine(_directory.Path, "compose");
        await File.WriteAllTextAsync(compose, $"if [ $1 = ps ]; then echo old; else : >{Started}; fi");

        int exit = await Run(IsEveryOtherRead, ["service", "update", "web", "--timeout", "1s"], "--", "sh", compose);

        Assert.DoesNotContain("Docker did not answer", _output.ToString(), StringComparison.Ordinal);
        FakeRequest removal = Assert.Single(docker.Requests, request => request.Method == "DELETE");
        Assert.StartsWith($"/containers/{removed}", removal.Target, StringComparison.Ordinal);
        Assert.Equal(expected, exit);
    }

    private static string Readiness(string name, string state) => JsonSerializer.Serialize(
        new ReadinessRow(name, name, state, "listens", 0, Data: "") { IsOnMesh = true },
        ModelJson.Default.ReadinessRow);

    private static string Listed(string name) => $$$"""
        {"Id":"{{{name}}}","Names":["/{{{name}}}"],"State":"running","HostConfig":{"NetworkMode":"demo"},"Labels":{
         "com.docker.compose.project":"shop","com.docker.compose.service":"web","com.docker.compose.oneoff":"False",
         "com.docker.compose.container-number":"1","com.docker.compose.config-hash":"1"}}
        """;

    private bool IsEveryOtherRead(HttpRequest request) =>
        request.Method == "GET" && request.Path != "/meshnet/config" && Interlocked.Increment(ref _reads) % 2 == 1;

    private async Task AnswerAsDockerAsync(FakeRequest request, Stream stream, CancellationToken cancellation)
    {
        string[] names = File.Exists(Started) ? ["old", "new"] : ["old"];
        byte[] response = request switch
        {
            { Method: not "GET" } => FakeDaemon.Response(200, ""),
            _ when request.Target.StartsWith("/containers/json", StringComparison.Ordinal) =>
                FakeDaemon.Response(200, $"[{string.Join(',', names.Select(Listed))}]"),
            _ => FakeDaemon.Response(501, """{"message":"it keeps no log"}"""),
        };
        await stream.WriteAsync(response, cancellation);
    }

    private async Task<int> Run(Func<HttpRequest, bool> timesOut, string[] command, params string[] rest)
    {
        string socket = Path.Combine(_directory.Path, "cli.sock");
        await using ScriptedDaemon daemon = new(socket, _answers) { TimesOut = timesOut };
        await daemon.StartAsync();
        return await CommandTree.Create().Parse([.. command, "--socket", socket, .. rest])
            .InvokeAsync(new() { Output = _output, Error = _output });
    }

    private sealed class FailingDocker(EngineFault fault) : IMeshAccess
    {
        public MeshNetSettings Settings => throw new NotSupportedException();

        public string? ExternalGiven => null;

        public ImmutableArray<Problem> Problems => [];

        public Task<EngineContainerDetails?> InspectContainerAsync(string container, CancellationToken cancellation) =>
            throw new EngineException(fault, "no answer");

        public Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<T> AskAsync<TActor, T>(string whom, object question, CancellationToken cancellation)
            where TActor : Akka.Actor.ActorBase => throw new NotSupportedException();
    }
}
