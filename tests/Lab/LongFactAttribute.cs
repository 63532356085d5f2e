using System.Runtime.CompilerServices;

namespace MeshNet.Lab.Tests;

/// <summary>A test of minutes: counted as skipped unless `tests/run --long` asked for it, or it is among those that `tests/run --all` takes.</summary>
public sealed class LongFactAttribute : FactAttribute
{
    public LongFactAttribute([CallerFilePath] string file = "", [CallerMemberName] string test = "") => Skip = LongTests.ReasonToSkip(Path.GetFileNameWithoutExtension(file), test);
}

/// <summary>As <see cref="LongFactAttribute"/>, once for each row of data.</summary>
public sealed class LongTheoryAttribute : TheoryAttribute
{
    public LongTheoryAttribute([CallerFilePath] string file = "", [CallerMemberName] string test = "") => Skip = LongTests.ReasonToSkip(Path.GetFileNameWithoutExtension(file), test);
}

internal static class LongTests
{
    public const string Reason = "takes long: tests/run --long runs it";

    /// <summary>1 for all, or a list with commas of CLASS and CLASS.TEST.</summary>
    private static readonly string[] s_wanted = (Environment.GetEnvironmentVariable("MESHNET_TESTS_LONG") ?? "").Split(',');

    /// <summary>Why all long tests of a class are left out; null when one of them runs.</summary>
    public static string? ReasonToSkip(string testClass) => s_wanted is ["1"] || s_wanted.Any(name => name.Split('.')[0] == testClass) ? null : Reason;

    /// <summary>Why a long test is left out; null when it is not.</summary>
    public static string? ReasonToSkip(string testClass, string test) =>
        s_wanted is ["1"] || s_wanted.Contains(testClass) || s_wanted.Contains($"{testClass}.{test}") ? null : Reason;
}
