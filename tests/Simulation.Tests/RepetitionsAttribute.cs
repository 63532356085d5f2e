namespace MeshNet.Simulation.Tests;

/// <summary>A theory with further histories of a kind that another test plays too.</summary>
public sealed class RepetitionsAttribute : TheoryAttribute
{
    public RepetitionsAttribute() => Skip = Environment.GetEnvironmentVariable("MESHNET_TESTS_QUICK") == "1"
        ? "It repeats a kind of history, so tests/run --quick leaves it out."
        : null;
}
