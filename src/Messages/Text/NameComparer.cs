namespace MeshNet.Messages;

/// <summary>
/// DNS name equality (RFC 4343): only ASCII letters are case-folded. Used for all container, alias and network names, so that names that a resolver cannot
/// distinguish are equal here too.
/// </summary>
public sealed class NameComparer : StringComparer
{
    public static readonly NameComparer Instance = new();

    private NameComparer()
    {
    }

    /// <summary>The canonical, lower-case form of a name.</summary>
    public static string Fold(string name) => name.AsSpan().ContainsAnyInRange('A', 'Z')
        ? string.Create(name.Length, name, (folded, original) =>
        {
            for (int i = 0; i < original.Length; i++)
            {
                folded[i] = Fold(original[i]);
            }
        })
        : name;

    public static bool AreOne(string name, string other) => Instance.Equals(name, other);

    public override int Compare(string? x, string? y) =>
        x is null || y is null ? string.CompareOrdinal(x, y) : string.CompareOrdinal(Fold(x), Fold(y));

    public override bool Equals(string? x, string? y)
    {
        if (x is null || y is null || x.Length != y.Length)
        {
            return x is null && y is null;
        }

        for (int i = 0; i < x.Length; i++)
        {
            if (x[i] != y[i] && Fold(x[i]) != Fold(y[i]))
            {
                return false;
            }
        }

        return true;
    }

    public override int GetHashCode(string obj)
    {
        HashCode hash = default;
        foreach (char character in obj)
        {
            hash.Add(Fold(character));
        }

        return hash.ToHashCode();
    }

    private static char Fold(char character) => char.IsAsciiLetterUpper(character) ? (char)(character | 0x20) : character;
}
