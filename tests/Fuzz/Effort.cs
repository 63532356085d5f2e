namespace MeshNet.Testing;

/// <summary>The size of seeded tests: a quarter in an ordinary run, and the whole with <c>tests/run --long</c>. Their assertions are the same.</summary>
internal static class Effort
{
    /// <summary>How many of so many seeds or records this run takes.</summary>
    public static int Of(int whole) => Environment.GetEnvironmentVariable("MESHNET_TESTS_LONG") == "1" ? whole : (whole + 3) / 4;
}
