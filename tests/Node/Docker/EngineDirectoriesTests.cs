using MeshNet.Docker.Engine;
using MeshNet.Hosting.Storage;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Docker;

public sealed class EngineDirectoriesTests : IDisposable
{
    private const string Remapped = """{"userns-remap": "default"}""";

    private readonly TemporaryDirectory _state = new();

    public void Dispose() => _state.Dispose();

    [Theory]
    [InlineData(Remapped, "/var/lib/docker/1000.1000")]
    [InlineData("{}", "/var/lib/docker")]
    [InlineData("""{"userns-remap": "default", "data-root": "/mnt/docker"}""", "/mnt/docker")]
    public void The_next_daemon_knows_the_root_that_Docker_named_unless_the_options_move_it(string file, string root)
    {
        using SqliteStore store = new(_state.Path);
        new EngineDirectories(store, () => new([], Remapped), Assert.Fail).Learn("/var/lib/docker/1000.1000");

        Assert.Equal(root, new EngineDirectories(store, () => new([], file), Assert.Fail).Root);
    }
}
