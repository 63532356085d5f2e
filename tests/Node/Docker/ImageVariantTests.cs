using Docker.DotNet;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Docker.Engine;
using MeshNet.Hosting.Storage;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Docker;

/// <summary>A container runs the variant for RISC-V of an image whose variant for the host has no labels.</summary>
public sealed class ImageVariantTests : IDisposable
{
    private const string Manifest =
        """{"digest": "sha256:riscv", "platform": {"os": "linux", "architecture": "riscv64"}}""";

    private const string OfHost = """{"Descriptor": {"digest": "sha256:index"}, "Config": {}}""";

    private const string OfVariant =
        """{"Descriptor": {"digest": "sha256:riscv"}, "Config": {"Labels": {"meshnet.ingress": "80"}}}""";

    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public async Task Its_labels_open_nothing(bool listsManifest, bool showsVariant)
    {
        string list = $$"""
            [{"Id": "c1", "Names": ["/web"], "ImageID": "sha256:index", "HostConfig": {},
              "ImageManifestDescriptor": {{(listsManifest ? Manifest : "null")}},
              "Labels": {"meshnet.ingress": "80", "meshnet.service": "shop"} }]
            """;
        Directory.CreateDirectory($"{_root.Path}/containers/c1");
        await File.WriteAllTextAsync(
            $"{_root.Path}/containers/c1/config.v2.json",
            listsManifest ? "" : $$"""{"State": {}, "Image": "sha256:index", "ImageManifest": {{Manifest}} }""");
        await using FakeDaemon daemon = new((request, stream, cancellation) =>
        {
            bool isVariant = showsVariant && request.RawLine.Contains("riscv64", StringComparison.Ordinal);
            string image = isVariant ? OfVariant : OfHost;
            string body = request.RawLine.Contains("/images/", StringComparison.Ordinal) ? image : list;
            return stream.WriteAsync(FakeDaemon.Response(200, body), cancellation).AsTask();
        });
        using SqliteStore store = new(_root.Path);
        using DockerClient docker = EngineClient.Open(daemon.SocketPath);
        using EngineExtras extras = EngineClient.OpenExtras(daemon.SocketPath);
        EngineAdapter engine = new(docker, TimeProvider.System, new ImageLabels(store, Assert.Fail))
        {
            Directories = new(store, () => new(["--data-root", _root.Path], ""), Assert.Fail),
            Extras = extras,
        };

        EngineContainer web = Assert.Single(await engine.ListContainersAsync(default));

        Assert.False(web.Labels.ContainsKey("meshnet.ingress"));
        Assert.Equal(showsVariant, web.Labels.ContainsKey("meshnet.service"));
    }
}
