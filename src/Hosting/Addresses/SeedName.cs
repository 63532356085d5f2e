namespace MeshNet.Hosting.Addresses;

/// <summary>A host as an operator names it: a DNS name or an IP address, with or without a port.</summary>
/// <param name="Port">0: the gossip port.</param>
public sealed record SeedName(string Host, int Port)
{
    /// <summary>Limit on the hosts in one list, before and after their names are resolved.</summary>
    /// <limit of="Hosts" beyond="refused">Seeds, and hosts given to <c>join</c></limit>
    public const int CountMax = 1024;

    public const string Allowed = "a host name or an IP address, with or without a port";

    private const int NameLengthMax = 253;
    private const int LabelLengthMax = 63;

    private static readonly char[] s_separators = [' ', '\t', '\r', '\n', ','];

    /// <summary>What <see cref="Parse"/> reads.</summary>
    public string Text => Port == 0 ? Host : string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}");

    public static SeedName Of(IPEndPoint address) => new(address.Address.ToString(), address.Port);

    /// <summary>Null if the text is neither.</summary>
    public static SeedName? Parse(string text)
    {
        if (AddressText.EndPoint(text) is { } given)
        {
            bool isAny = given.Address.Equals(IPAddress.Any) || given.Address.Equals(IPAddress.IPv6Any);
            string separator = given.AddressFamily == AddressFamily.InterNetwork ? ":" : "]:";
            bool hasPortZero = given.Port == 0 && text.Contains(separator, StringComparison.Ordinal);
            return isAny || hasPortZero ? null : new(given.Address.ToString(), given.Port);
        }

        return text.Trim().Split(':') switch
        {
            [string name] when IsName(name) => new(name, 0),
            [string name, string port] when IsName(name) && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) && number > 0 =>
                new(name, number),
            _ => null,
        };
    }

    /// <summary>Reads hosts that are separated by white space or commas.</summary>
    /// <exception cref="FormatException">One is invalid, or there are too many; the message is for the user.</exception>
    public static ImmutableArray<SeedName> ParseList(string text)
    {
        string[] words = text.Split(s_separators, StringSplitOptions.RemoveEmptyEntries);
        return words.Length > CountMax
            ? throw new FormatException($"{words.Length} hosts are more than the limit of {CountMax}")
            : [.. words.Select(word => Parse(word) ?? throw new FormatException($"'{Shown(word)}' is not {Allowed}{AddressText.Hint(word)}")).Distinct()];
    }

    private static string Shown(string word) => Printable.Of(word.Length > LabelLengthMax ? $"{word[..LabelLengthMax]}…" : word);

    /// <summary>A mistyped address such as 10.1 is no name: the resolver would read it as 10.0.0.1.</summary>
    private static bool IsName(string text)
    {
        string[] labels = (text.EndsWith('.') ? text[..^1] : text).Split('.');
        return text.Length <= NameLengthMax
            && labels.All(label => label.Length is > 0 and <= LabelLengthMax && label[0] != '-' && label.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'))
            && !labels[^1].All(char.IsAsciiDigit)
            && !IPAddress.TryParse(text, out _);
    }
}
