namespace MeshNet.Lab.Tests;

/// <summary>A test that needs Prometheus' own tool, which tests/run installs.</summary>
public sealed class PromtoolFactAttribute : FactAttribute
{
    public PromtoolFactAttribute() => Skip = IsThere ? null : "promtool is not installed: apt-get install prometheus";

    private static bool IsThere =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(directory => File.Exists(Path.Combine(directory, "promtool")));
}
