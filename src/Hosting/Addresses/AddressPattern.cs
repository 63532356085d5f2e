using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Addresses;

/// <summary>An interface or a subnet that selects a host's address, so that one settings file fits all hosts.</summary>
/// <param name="Text">As the operator wrote it.</param>
/// <param name="Subnet">Null for an interface.</param>
public sealed record AddressPattern(string Text, IPNetwork? Subnet)
{
    /// <summary>IFNAMSIZ, less the terminating zero.</summary>
    private const int NameLengthMax = 15;

    /// <summary>File and line of the setting; empty on the command line.</summary>
    public string Origin { get; init; } = "";

    /// <summary>Null if the text is neither. An interface's name must begin with a letter, so that a mistyped address is not taken for one.</summary>
    public static AddressPattern? Parse(string text) =>
        text.Split('/') is [string start, _]
            ? AddressText.Address(start) is not null && IPNetwork.TryParse(text, out IPNetwork subnet) ? new(text, subnet) : null
        : text.Length is > 0 and <= NameLengthMax && char.IsAsciiLetter(text[0]) && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_')
            ? new(text, null)
        : null;

    public bool Matches(IPAddress address, string link) => Subnet?.Contains(address) ?? (link == Text);

    /// <summary>The first match, IPv4 before IPv6. Addresses without a subnet come last, because they are often floating IPs.</summary>
    public HostAddress? Choose(IEnumerable<HostAddress> addresses) => addresses
        .Where(candidate => Matches(candidate.Address, candidate.LinkName))
        .OrderBy(candidate => candidate.Address.AddressFamily != AddressFamily.InterNetwork)
        .ThenBy(candidate => !candidate.IsDynamic && candidate.PrefixLength == 8 * candidate.Address.GetAddressBytes().Length)
        .FirstOrDefault();

    /// <summary>The address for a host that had one. Null if a matching one was lost: its successor is then found as without a pattern, which avoids floating IPs.</summary>
    public IPAddress? Resume(IReadOnlyList<HostAddress> addresses, LastUnderlay? last) =>
        (Choose(addresses.Where(candidate => candidate.Address.Equals(last?.Joined)))
            ?? Choose(addresses.Where(candidate => candidate.Address.Equals(last?.Address)))
            ?? (last is not null && Matches(last.Address, last.LinkName) ? null : Choose(addresses)))?.Address;
}
