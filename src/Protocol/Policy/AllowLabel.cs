using System.Text;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// Parses the label <c>meshnet.allow</c>: comma-separated entries, each with a source and the ports that it may use.
/// "udp/27000-27019, from:web tcp/80,443, from:backup". The name * matches any container of the network.
/// A sender may also be an <see cref="AllowAddress"/>.
/// </summary>
public static class AllowLabel
{
    public const string Name = EngineNames.AllowLabel;

    /// <limit of="Containers" beyond="the rest are ignored">Rules in <c>meshnet.allow</c></limit>
    public const int RulesMax = 64;

    /// <summary>So that all rules together fit a record. A record that is refused would leave the container without any rule, and so open.</summary>
    /// <limit of="Containers" beyond="it lets nobody in, with a problem">Bytes in an entry of <c>meshnet.allow</c></limit>
    public const int EntryBytesMax = 16_000;

    internal const string From = "from:";

    /// <summary>An alias can be any text. A comma or a blank would add rules, and * means everybody.</summary>
    public static bool CanName(string sender) =>
        sender is not ("" or "*") && !sender.Any(one => one == ',' || char.IsWhiteSpace(one))
        && !AllowAddress.IsMeant(sender);

    /// <param name="text">The label's value; empty denies all.</param>
    /// <returns>The valid rules, and what is wrong with the others. A bad label fails closed: it allows less, never more.</returns>
    public static (ImmutableArray<AllowRule> Rules, string? Problem) Read(string text)
    {
        List<AllowRule> rules = [];
        string? problem = null;
        bool followsSender = false;
        foreach (string entry in EntriesOf(text))
        {
            int before = rules.Count;

            // Folding the case of a name can change its length.
            if (Encoding.UTF8.GetByteCount(NameComparer.Fold(entry)) > EntryBytesMax)
            {
                problem ??= $"has an entry of more than {EntryBytesMax} bytes, which allows nothing: use a shorter name";
            }
            else if (!TryRead(entry, out ImmutableArray<AllowRule> some))
            {
                problem ??= $"has the invalid entry '{entry}', which allows nothing: {AllowSpelling.Advise(entry)}";
            }
            else if (followsSender && !HasSender(entry))
            {
                problem ??= $"has the invalid entry '{entry}', which allows nothing, because it follows a sender: "
                    + $"write 'from:NAME {entry}', or 'from:* {entry}' for everybody";
            }
            else
            {
                rules.AddRange(some);

                // The rule stays, as an alias can be any text.
                if (!AllowAddress.IsIn(some[0]) && AllowSpelling.IsNoName(some[0].From))
                {
                    string meant = AllowAddress.IsMeant(entry) ? "valid address" : "container";
                    problem ??= $"has the entry '{entry}', which names no {meant}: {AllowSpelling.Advise(entry)}";
                }
            }

            // "from:192.0.2.7, 443" was not meant to open every port.
            bool isStray = rules.Count == before && !HasSender(entry);
            if (isStray && rules is [.., { Protocol: "" } last] && AllowAddress.IsIn(last))
            {
                rules.RemoveAt(before - 1);
            }

            followsSender |= HasSender(entry);
        }

        if (rules.Count > RulesMax)
        {
            problem ??= $"has {rules.Count} rules, and only the first {RulesMax} apply: "
                + "use port ranges, or a name that several containers share";
        }

        // A rule with an address that is lost must not leave the container open to everybody outside.
        bool lacksAddress = !rules.Take(RulesMax).Any(AllowAddress.IsIn) && AllowAddress.IsMeant(text);
        IEnumerable<AllowRule> kept = lacksAddress ? rules.Take(RulesMax - 1).Append(AllowAddress.Nobody) : rules;
        return ([.. kept.Take(RulesMax)], problem);
    }

    /// <summary>Finds the 443 of "from:web tcp/80, 443", which looks like an entry of its own, but is web's.</summary>
    public static string? FindDetachedPort(string text)
    {
        string[] parts = text.Split(',');
        IEnumerable<string> detached =
            from index in Enumerable.Range(1, Math.Min(parts.Length - 1, RulesMax))
            where parts[index].StartsWith(' ') && StartsWithPort(parts[index])
            where Read(string.Join(',', parts[..index])).Rules is [.., { From.Length: > 0, Protocol.Length: > 0 }]
            select parts[index].Trim();
        return detached.FirstOrDefault();
    }

    private static bool HasSender(string entry) => entry.StartsWith(From, StringComparison.OrdinalIgnoreCase);

    private static string[] Words(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    internal static bool StartsWithPort(string text) =>
        Words(text) is [string first, ..] && PortRange.ParseLabel(first) is not null;

    /// <summary>As in an egress list, a comma goes on with a sender's ports and their protocol: "udp/53,123".</summary>
    private static List<string> EntriesOf(string text)
    {
        List<List<string>> entries = [];
        PortRange? last = null;
        foreach (string part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (last is { } before && StartsWithPort(part))
            {
                entries[^1].Add(Words(part)[0].Contains('/') ? part : $"{before.Protocol}/{part}");
            }
            else
            {
                entries.Add([part]);
            }

            last = HasSender(entries[^1][0]) ? PortRange.ParseLabel(Words(entries[^1][^1])[^1]) : null;
        }

        return entries.ConvertAll(parts => string.Join(' ', parts));
    }

    private static bool TryRead(string entry, out ImmutableArray<AllowRule> rules)
    {
        string[] words = Words(entry);
        bool hasName = HasSender(entry);
        string name = hasName ? NameComparer.Fold(words[0][From.Length..]) : AllowRule.AnySource;
        PortRange?[] ports = [.. words.Skip(hasName ? 1 : 0).Select(PortRange.ParseLabel)];
        string from = name == AllowRule.AnySource ? "" : AllowAddress.Normalize(name);
        bool isGood = ports.All(port => port is not null) && name.Length > 0;
        rules = !isGood ? []
            : ports.Length == 0 ? [new(from, "", 0)]
            : [.. ports.Select(port => AllowRule.Of(from, port!.Value))];
        return isGood;
    }
}
