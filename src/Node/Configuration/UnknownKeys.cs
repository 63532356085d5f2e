using MeshNet.Hocon;

namespace MeshNet.Node.Configuration;

/// <summary>
/// Rejects unknown keys: a misspelt setting, or one outside <c>meshnet { }</c>, would otherwise be silently ignored. Other roots are allowed: a file may hold the
/// settings of several programs, and values for substitutions.
/// </summary>
internal static class UnknownKeys
{
    /// <exception cref="HoconException">There is such a key; the message names the closest existing one.</exception>
    public static void Refuse(HoconConfig config, string root, IReadOnlyCollection<string> known)
    {
        if (config.LeafPaths().FirstOrDefault(path => !known.Contains(path) && (IsBelow(path, root) || IsMeantFor(path, root, known))) is not { } unknown)
        {
            return;
        }

        string nearest = known.MinBy(path => Math.Min(Distance(path, unknown), Distance(path, $"{root}.{unknown}")))!;
        throw new HoconException(
            config.GetValue(unknown)!.Origin, $"there is no setting {unknown}: did you mean {nearest}? /usr/share/doc/meshnet/reference.conf has all settings");
    }

    private static bool IsBelow(string path, string root) => path == root || path.StartsWith(root + ".", StringComparison.Ordinal);

    /// <summary>Whether the path is within a typo of a setting, with or without the root prefix.</summary>
    private static bool IsMeantFor(string path, string root, IReadOnlyCollection<string> known)
    {
        const int Typo = 2;
        return known.Any(setting => Distance(setting, path) <= Typo || Distance(setting, $"{root}.{path}") <= Typo);
    }

    /// <summary>Levenshtein distance: how many characters to insert, delete or replace.</summary>
    private static int Distance(string from, string to)
    {
        int[] row = Enumerable.Range(0, to.Length + 1).ToArray();
        for (int i = 1; i <= from.Length; i++)
        {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.Length; j++)
            {
                int replaced = diagonal + (from[i - 1] == to[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j - 1], row[j]) + 1);
            }
        }

        return row[^1];
    }
}
