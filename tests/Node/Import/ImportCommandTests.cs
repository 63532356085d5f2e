using MeshNet.Node.Tests.Docker;

namespace MeshNet.Node.Tests.Import;

/// <summary><c>meshnet import</c> against an engine whose answers are written here.</summary>
public sealed class ImportCommandTests
{
    private const string Networks = """
        [{"Id": "n1", "Name": "demo", "Driver": "overlay", "Scope": "swarm", "Attachable": true},
         {"Id": "n2", "Name": "ingress", "Driver": "overlay", "Scope": "swarm", "Ingress": true},
         {"Id": "n3", "Name": "bridge", "Driver": "bridge", "Scope": "local"}]
        """;

    private const string Containers = """
        [{"Id": "c1aaaaaaaaaaaaaa", "Names": ["/web"], "State": "running", "NetworkSettings": {"Networks": {"demo": {"NetworkID": "n1"}}}},
         {"Id": "c2bbbbbbbbbbbbbb", "Names": ["/db"], "State": "exited", "NetworkSettings": {"Networks": {"demo": {"NetworkID": ""}}}},
         {"Id": "c3cccccccccccccc", "Names": ["/other"], "State": "running", "NetworkSettings": {"Networks": {"bridge": {"NetworkID": "n3"}}}}]
        """;

    private const string Web = """
        {"Id": "c1aaaaaaaaaaaaaa", "Name": "/web", "NetworkSettings": {"Networks": {"demo": {"NetworkID": "n1", "Aliases": ["www", "c1aaaaaaaaaa"], "IPAMConfig": {"IPv4Address": "10.0.1.2"}}}}}
        """;

    [Fact]
    public async Task The_plan_is_a_script_and_changes_nothing()
    {
        await using FakeDaemon engine = Engine();
        (int exitCode, string output, _) = await Run(engine, "import --from swarm demo");

        Assert.Equal(0, exitCode);
        Assert.Equal(
            [
                "docker network create -d meshnet --ipam-driver meshnet demo-mesh",
                "docker network connect demo-mesh db",
                "docker network connect --alias www demo-mesh web",
                "# nothing was changed: add --apply to do it",
            ],
            output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.All(engine.Requests, request => Assert.Equal("GET", request.Method));
    }

    [Fact]
    public async Task A_step_that_fails_ends_it_and_the_message_says_how_far_it_came()
    {
        await using FakeDaemon engine = Engine(refused: "web");
        (int exitCode, string output, string errors) = await Run(engine, "import --from swarm demo --apply");

        Assert.Equal(1, exitCode);
        Assert.Equal(3, output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Contains("the last command failed, 2 of 3 are done: name taken. ", errors, StringComparison.Ordinal);
        Assert.Equal(
            ["POST /networks/create", "POST /networks/demo-mesh/connect", "POST /networks/demo-mesh/connect"],
            engine.Requests.Where(request => request.Method == "POST").Select(request => request.Line));
    }

    [Theory]
    [InlineData("import --from swarm shop", "It has: demo")]
    [InlineData("import --from swarm ingress", "ports of its services")]
    [InlineData("import --from swarm bridge", "driver bridge")]
    [InlineData("import --from kv demo", "scope swarm")]
    [InlineData("import --from kv shop", "Docker 23 and later")]
    [InlineData("import --from mesh shop", "meshnet network ls")]
    [InlineData("import --from mesh shop --as Shop --disconnect", "a different name from the old one")]
    [InlineData("import --from swarm demo --as bridge", "choose another name for the new one with --as")]
    [InlineData("import --from swarm", "name the old network")]
    [InlineData("import --from swarm demo --undo", "--undo is only for --from bridge")]
    [InlineData("import --from bridge --apply", "--apply needs a network's name")]
    [InlineData("import --from bridge proxy --as other", "--as is not for a bridge")]
    [InlineData("import --from bridge proxy --undo -o mtu=1400", "--opt does nothing with --undo")]
    [InlineData("import --from bridge proxy --subnet 10.5.0.0", "is not an IPv4 subnet")]
    public async Task What_cannot_be_imported_is_refused_with_the_reason(string command, string reason)
    {
        await using FakeDaemon engine = Engine();
        (int exitCode, _, string errors) = await Run(engine, command);
        Assert.Equal(1, exitCode);
        Assert.Contains(reason, errors, StringComparison.Ordinal);
    }

    private static FakeDaemon Engine(string refused = "-") => new((request, stream, cancellation) =>
    {
        (int status, string body) = request switch
        {
            { Target: "/networks" } => (200, Networks),
            { Target: "/containers/c1aaaaaaaaaaaaaa/json" } => (200, Web),
            { Method: "GET", Target: "/containers/json?all=1" } => (200, Containers),
            { Target: "/networks/create" } => (201, """{"Id": "n4"}"""),
            { Method: "POST" } when request.Body.Contains($"\"{refused}\"", StringComparison.Ordinal) => (403, """{"message": "name taken"}"""),
            _ => (200, "{}"),
        };
        return stream.WriteAsync(FakeDaemon.Response(status, body), cancellation).AsTask();
    });

    private static async Task<(int ExitCode, string Output, string Errors)> Run(FakeDaemon engine, string command)
    {
        using StringWriter output = new() { NewLine = "\n" };
        using StringWriter errors = new() { NewLine = "\n" };
        int exitCode = await CommandTree.Create().Parse($"{command} --docker-socket {engine.SocketPath}")
            .InvokeAsync(new() { Output = output, Error = errors });
        return (exitCode, output.ToString(), errors.ToString());
    }
}
