using System.Text;
using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Policy;

/// <summary>
/// Parses the label <c>meshnet.allow</c>: comma-separated entries, each with a source and the ports that it may use. "from:web tcp/5432 udp/53, from:backup,
/// udp/27000-27019". The name * matches any container of the network.
/// </summary>
public static class AllowLabel
{
    /// <limit of="Containers" beyond="the rest are ignored">Rules in <c>meshnet.allow</c></limit>
    public const int RulesMax = 64;

    /// <summary>So that all rules together fit a record. A record that is refused would leave the container without any rule, and so open.</summary>
    /// <limit of="Containers" beyond="it lets nobody in, with a problem">Bytes in an entry of <c>meshnet.allow</c></limit>
    public const int EntryBytesMax = 16_000;

    internal const string From = "from:";

    /// <summary>An alias can be any text. A comma or a blank would add rules, and * means everybody.</summary>
    public static bool CanName(string sender) =>
        sender is not ("" or "*") && !sender.Any(one => one == ',' || char.IsWhiteSpace(one));

    /// <param name="text">The label's value; empty denies all.</param>
    /// <returns>The valid rules, and what is wrong with the others. A bad label fails closed: it allows less, never more.</returns>
    public static (ImmutableArray<AllowRule> Rules, string? Problem) Read(string text)
    {
        List<AllowRule> rules = [];
        string? problem = null;
        foreach (string entry in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            // Folding the case of a name can change its length.
            if (Encoding.UTF8.GetByteCount(NameComparer.Fold(entry)) > EntryBytesMax)
            {
                problem ??= $"has an entry of more than {EntryBytesMax} bytes, which allows nothing: use a shorter name";
            }
            else if (TryRead(entry, out ImmutableArray<AllowRule> some))
            {
                rules.AddRange(some);

                // The rule stays, as an alias can be any text.
                if (AllowSpelling.IsNoName(some[0].From))
                {
                    problem ??= $"has the entry '{entry}', which names no container: {AllowSpelling.Advise(entry)}";
                }
            }
            else
            {
                problem ??= $"has the invalid entry '{entry}', which allows nothing: {AllowSpelling.Advise(entry)}";
            }
        }

        if (rules.Count > RulesMax)
        {
            problem ??= $"has {rules.Count} rules, and only the first {RulesMax} apply: "
                + "use port ranges, or a name that several containers share";
        }

        return ([.. rules.Take(RulesMax)], problem);
    }

    /// <summary>Finds the 443 of "from:web tcp/80,443", which looks like web's port but is open to everybody.</summary>
    public static string? FindStrayPort(string text)
    {
        string[] entries = text.Split(',');
        IEnumerable<string> strays =
            from pair in entries.Zip(entries.Skip(1))
            where Read(pair.First).Rules is [{ From.Length: > 0, Protocol.Length: > 0 }, ..]
            where !pair.Second.Contains(From, StringComparison.OrdinalIgnoreCase) && !Read(pair.Second).Rules.IsEmpty
            select pair.Second.Trim();
        return strays.FirstOrDefault();
    }

    private static bool TryRead(string entry, out ImmutableArray<AllowRule> rules)
    {
        string[] words = entry.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        bool hasName = words[0].StartsWith(From, StringComparison.OrdinalIgnoreCase);
        string name = hasName ? NameComparer.Fold(words[0][From.Length..]) : AllowRule.AnySource;
        PortRange?[] ports = [.. words.Skip(hasName ? 1 : 0).Select(PortRange.ParseLabel)];
        string from = name == AllowRule.AnySource ? "" : name;
        bool isGood = ports.All(port => port is not null) && name.Length > 0;
        rules = !isGood ? []
            : ports.Length == 0 ? [new(from, "", 0)]
            : [.. ports.Select(port => AllowRule.Of(from, port!.Value))];
        return isGood;
    }
}
