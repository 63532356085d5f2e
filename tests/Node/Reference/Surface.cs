using MeshNet.Architecture.Tests;

namespace MeshNet.Node.Tests.Reference;

/// <summary>
/// A list in tests/Compatibility/surface of what users' scripts may rely on. Only a name that the last release's docs
/// call former may be removed.
/// </summary>
internal static class Surface
{
    /// <summary>Fails if a listed line is no longer offered, or an offered one is not listed. tests/update-reference adds those.</summary>
    public static void Check(string name, IEnumerable<string> offered)
    {
        string path = Path.Combine(Repository.Root, "tests", "Compatibility", "surface", name);
        string[] listed = File.ReadAllLines(path), now = [.. offered.Distinct().Order(StringComparer.Ordinal)];
        string[] lost = [.. listed.Except(now)], added = [.. now.Except(listed)];
        Assert.True(lost.Length == 0, $"a release offered these, so they must keep working beside any better name:\n{string.Join('\n', lost)}");
        if (ReferencePage.IsUpdating)
        {
            File.WriteAllLines(path, now);
            return;
        }

        Assert.True(added.Length == 0, $"{name} lacks these; tests/update-reference adds them:\n{string.Join('\n', added)}");
    }
}
