using System.Runtime.CompilerServices;

namespace MeshNet.Lab.Tests;

/// <summary>A long test that needs Compose 2 or later: the one that tests/run has put into the lab's cache, or Docker's plugin.</summary>
public sealed class ComposeFactAttribute : FactAttribute
{
    public ComposeFactAttribute([CallerFilePath] string file = "") => Skip = LongTests.ReasonToSkip(Path.GetFileNameWithoutExtension(file))
        ?? (Program is null ? "Compose 2 is not installed: install Docker's plugin, or micromamba, with which tests/run gets it from conda-forge" : null);

    public static string? Program { get; } = Array.Find(
        [
            "/var/cache/meshnet-lab/docker-compose/docker-compose",
            "/var/cache/meshnet-lab/engines/newest/bin/docker-compose",
            "/usr/libexec/docker/cli-plugins/docker-compose",
        ],
        File.Exists);
}
