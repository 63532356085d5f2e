namespace MeshNet.Messages;

/// <summary>How commands and labels name a host.</summary>
public static class HostNames
{
    private const int IdDigitsMin = 4;

    public static string Allowed => $"a name of up to {MemberClaim.NameBytesMax} letters, digits, '-', '_' and '.' "
        + "that begins with a letter or a digit";

    public static bool IsValid(string name) =>
        name.Length is > 0 and <= MemberClaim.NameBytesMax
        && char.IsAsciiLetterOrDigit(name[0])
        && name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_');

    /// <summary>Case does not matter, and the domain may be left out.</summary>
    public static bool Matches(string name, string text) =>
        name.StartsWith(text, StringComparison.OrdinalIgnoreCase)
        && (name.Length == text.Length || name[text.Length] == '.');

    /// <summary>
    /// The hosts that a command's argument means: those of exactly this name, else those whose id begins with it, else
    /// those that it <see cref="Matches"/>.
    /// </summary>
    public static T[] Find<T>(IEnumerable<T> hosts, string text, Func<T, (NodeId Id, string Name)> identify)
    {
        Func<(NodeId Id, string Name), bool>[] rules =
        [
            host => host.Name == text,
            host => text.Length >= IdDigitsMin && $"{host.Id}".StartsWith(text, StringComparison.OrdinalIgnoreCase),
            host => Matches(host.Name, text),
        ];
        T[] all = [.. hosts];
        return rules.Select(rule => Array.FindAll(all, host => rule(identify(host))))
            .FirstOrDefault(found => found.Length > 0, []);
    }
}
