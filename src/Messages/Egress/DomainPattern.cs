namespace MeshNet.Messages;

/// <summary>A domain name in an egress list, in lower case: "api.example.com", or "*.example.org".</summary>
public static class DomainPattern
{
    private const string Wildcard = "*.";
    private const int LengthMax = 253;
    private const int LabelLengthMax = 63;

    /// <summary>A name needs a dot and a last label that is no number, so that a typo is not taken for one.</summary>
    public static bool IsName(string text) =>
        text.Length <= LengthMax
        && text.Split('.') is [_, .., [>= 'a' and <= 'z', _, ..]] labels
        && labels.All(label => label.Length is > 0 and <= LabelLengthMax && label.All(IsNameCharacter));

    public static bool IsValid(string text) => IsName(IsWildcard(text) ? text[Wildcard.Length..] : text);

    /// <summary>A wildcard matches the names below its domain at any depth, but not the domain itself.</summary>
    /// <param name="name">A name, or another pattern.</param>
    public static bool Matches(string pattern, string name) =>
        IsWildcard(pattern) ? name.EndsWith(pattern[1..], StringComparison.Ordinal) : name == pattern;

    private static bool IsWildcard(string text) => text.StartsWith(Wildcard, StringComparison.Ordinal);

    private static bool IsNameCharacter(char one) => one is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_';
}
