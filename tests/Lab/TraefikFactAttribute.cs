using System.Runtime.CompilerServices;

namespace MeshNet.Lab.Tests;

/// <summary>A test that needs Traefik: the one that tests/run has put into the lab's cache, or one on PATH.</summary>
public sealed class TraefikFactAttribute : FactAttribute
{
    /// <param name="isLong">It is also a <see cref="LongFactAttribute"/>.</param>
    public TraefikFactAttribute(bool isLong = false, [CallerFilePath] string file = "") => Skip =
        (isLong ? LongTests.ReasonToSkip(Path.GetFileNameWithoutExtension(file)) : null)
        ?? (Program is null ? "Traefik is not installed: put traefik on PATH, or install micromamba, with which tests/run gets it from conda-forge" : null);

    public static string? Program { get; } = $"/var/cache/meshnet-lab/traefik:{Environment.GetEnvironmentVariable("PATH")}".Split(':')
        .Select(directory => Path.Combine(directory, "traefik")).FirstOrDefault(File.Exists);
}
