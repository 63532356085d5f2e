using System.Text.RegularExpressions;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// The senders in <c>meshnet.allow</c> that are addresses or subnets. A rule has one as text in place of a name, so a
/// host of 0.7.0 reads it, and finds no container of that name.
/// </summary>
public static partial class AllowAddress
{
    /// <summary>A number that may have a stray letter, or begin with one that looks like a digit.</summary>
    private const string Octet = @"[\doil][\da-z]{0,3}";

    private const string Dotted = $@"(\d+(\.[\d*x]+){{2,}}|{Octet}(\.{Octet}){{3}})";

    /// <summary>
    /// Stands for a rule with an address that cannot be read. It closes the container to the outside as that rule
    /// would, and no packet has this source.
    /// </summary>
    public static readonly AllowRule Nobody = new("255.255.255.255", "", 0);

    /// <returns>Null unless the sender is an address or a subnet.</returns>
    public static IPNetwork? Parse(string sender)
    {
        string[] parts = sender.Split('/', 2);
        bool mayBe = sender.AsSpan().ContainsAny(".:") && !sender.Contains('%');
        if (!mayBe || AddressText.Address(parts[0]) is not { IsIPv4MappedToIPv6: false } address)
        {
            return null;
        }

        if (parts.Length == 1)
        {
            return address.GetAddressBytes().ContainsAnyExcept((byte)0) ? EgressRule.Only(address) : null;
        }

        return IPNetwork.TryParse($"{address}/{parts[1]}", out IPNetwork subnet) ? subnet : null;
    }

    public static bool IsIn(AllowRule rule) => Parse(rule.From) is not null;

    /// <summary>Whether some word of the text was meant as an address, however it is misspelt.</summary>
    public static bool IsMeant(string text) => Resemblance().IsMatch(text);

    /// <summary>The rules as their author wrote them.</summary>
    public static ImmutableArray<AllowRule> Written(ImmutableArray<AllowRule>? rules) =>
        (rules ?? []).RemoveAll(rule => rule == Nobody);

    /// <summary>An address or a subnet in its usual spelling; any other sender as it is.</summary>
    internal static string Normalize(string sender) => Parse(sender) switch
    {
        null => sender,
        { } single when single == EgressRule.Only(single.BaseAddress) => $"{single.BaseAddress}",
        { } subnet => $"{subnet}",
    };

    [GeneratedRegex(
        @"(^|[\s,=""']|[a-z]:)\[?(" + Dotted + @"([\s,/:;@""'-]|\.?$)|\d+\.\d+/\d|[0-9a-f]*:[0-9a-f]*:)",
        RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex Resemblance();
}
