using MeshNet.Hocon;
using MeshNet.Protocol.Dns;

namespace MeshNet.Hosting.Configuration;

/// <summary>
/// Rejects unknown keys: a misspelt setting, or one outside its section, would otherwise be silently ignored. Other roots are allowed: a file may hold the
/// settings of several programs, and values for substitutions.
/// </summary>
internal static class UnknownKeys
{
    private const int TypoEditsMax = 2;

    /// <exception cref="HoconException">There is such a key; the message names the closest existing one.</exception>
    public static void Refuse(HoconConfig config, string root, IReadOnlyCollection<string> known)
    {
        ILookup<string, string> byEnding = known.SelectMany(Endings, (setting, ending) => (setting, ending)).ToLookup(pair => Letters(pair.ending), pair => pair.setting);
        string[] spellings = [.. known.SelectMany(setting => Endings(setting).Take(2))];
        if (config.LeafPaths().FirstOrDefault(path => !known.Contains(path) && IsMeantForUs(path)) is not { } unknown)
        {
            return;
        }

        string nearest = byEnding[Letters(unknown)].Concat(byEnding[Letters(Endings(unknown).ElementAtOrDefault(1) ?? "")]).FirstOrDefault()
            ?? known.MinBy(path => Math.Min(Spelling.Distance(path, unknown), Spelling.Distance(path, $"{root}.{unknown}")))!;
        throw new HoconException(
            config.GetValue(unknown)!.Origin, $"there is no setting {unknown}: did you mean {nearest}? /usr/share/doc/meshnet/reference.conf has all settings");

        bool IsMeantForUs(string path) => path.Split('.')[0].Equals(root, StringComparison.OrdinalIgnoreCase)
            || (!config.IsSubstituted(path) && (byEnding.Contains(Letters(path)) || spellings.Any(spelling => IsWithin(TypoEditsMax, spelling, path))));
    }

    /// <summary>For a.b.c: a.b.c, b.c and c.</summary>
    private static IEnumerable<string> Endings(string path) => Enumerable.Range(0, path.Length).Where(i => i == 0 || path[i - 1] == '.').Select(i => path[i..]);

    /// <summary>The same for log-level, logLevel and LOG_LEVEL.</summary>
    private static string Letters(string path) => string.Concat(path.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    /// <summary>A bounded edit distance: it gives up early, because it runs for every foreign key and every setting.</summary>
    private static bool IsWithin(int edits, ReadOnlySpan<char> left, ReadOnlySpan<char> right)
    {
        if (Math.Abs(left.Length - right.Length) > edits)
        {
            return false;
        }

        int same = left.CommonPrefixLength(right);
        return same == left.Length || same == right.Length || (edits > 0
            && (IsWithin(edits - 1, left[(same + 1)..], right[(same + 1)..])
                || IsWithin(edits - 1, left[(same + 1)..], right[same..])
                || IsWithin(edits - 1, left[same..], right[(same + 1)..])));
    }
}
