using System.Net.Sockets;

namespace MeshNet.Protocol.Dns;

/// <summary>The text of a resolv.conf (resolv.conf(5)).</summary>
public static class ResolverFile
{
    private const string Keyword = "nameserver";
    private const string Begin = "# meshnet: begin";
    private const string End = "# meshnet: end";
    private const string Replaced = "# meshnet: replaced: ";

    /// <summary>The name servers in order; lines without an address are skipped, as resolver libraries do.</summary>
    public static ImmutableArray<IPAddress> NameServers(string text)
    {
        ImmutableArray<IPAddress>.Builder servers = ImmutableArray.CreateBuilder<IPAddress>();
        foreach (string line in Lines(text))
        {
            string[] words = Fields(line);
            if (words.Length > 1 && words[0] == Keyword && IPAddress.TryParse(words[1], out IPAddress? address))
            {
                servers.Add(address);
            }
        }

        return servers.ToImmutable();
    }

    /// <summary>The search list in lower case. Of several lines, the last counts.</summary>
    public static ImmutableArray<string> SearchDomains(string text)
    {
        string[]? line = Lines(text).Select(Fields).LastOrDefault(words => words is ["search" or "domain", ..]);
        return [.. (line ?? []).Skip(1).Select(domain => NameComparer.Fold(domain).TrimEnd('.'))];
    }

    /// <summary>
    /// The servers that take over while the daemon is down, each with the proxy address under which <see cref="Redirect"/> lists it. Resolver libraries read
    /// three servers, so there are two at most. The proxy addresses are reserved (RFC 1112), so they hide no real server.
    /// </summary>
    public static ImmutableArray<DnsFallback> Fallbacks(IEnumerable<IPAddress> servers) =>
    [
        .. servers.Where(server => server.AddressFamily == AddressFamily.InterNetwork).Take(2)
            .Select((server, index) => new DnsFallback(new([240, 0, 0, (byte)(11 + index)]), server)),
    ];

    /// <summary>
    /// The same file with <paramref name="server"/> and the <see cref="Fallbacks"/> as its name servers. The original servers are commented out, since libraries
    /// that query all servers in parallel would accept their NXDOMAIN for a mesh name. Search list and options stay; <c>ndots:0</c> is added unless the file
    /// sets ndots, since a container's name has no dot.
    /// </summary>
    public static string Redirect(string text, IPAddress server)
    {
        string[] original = Lines(Restore(text));
        IEnumerable<IPAddress> proxies = Fallbacks(NameServers(Join(original)).Where(other => !other.Equals(server))).Select(fallback => fallback.Proxy);
        List<string> lines = [Begin, .. proxies.Prepend(server).Select(address => $"{Keyword} {address}")];
        bool setsNdots = original.Select(Fields).Any(words =>
            words is ["options", ..] && words.Any(word => word.StartsWith("ndots:", StringComparison.Ordinal)));
        if (!setsNdots)
        {
            lines.Add("options ndots:0");
        }

        lines.Add(End);
        lines.AddRange(original.Select(line => Fields(line) is [Keyword, ..] ? Replaced + line : line));
        return Join(lines);
    }

    /// <summary>
    /// The same file with the fallbacks after <paramref name="server"/>, unless the container has listed other servers.
    /// </summary>
    public static string Append(string text, IPAddress server, ImmutableArray<DnsFallback> fallbacks)
    {
        string original = Restore(text);
        if (fallbacks.IsEmpty || !NameServers(original).SequenceEqual([server]))
        {
            return original;
        }

        return Join([.. Lines(original), Begin, .. fallbacks.Select(one => $"{Keyword} {one.Proxy}"), End]);
    }

    /// <summary>Undoes <see cref="Redirect"/> and <see cref="Append"/>; any other text comes back unchanged.</summary>
    public static string Restore(string text)
    {
        string[] lines = Lines(text);
        int begin = Array.IndexOf(lines, Begin);
        int end = Array.IndexOf(lines, End);
        if (begin < 0 || end < begin)
        {
            return text;
        }

        return Join(lines[..begin].Concat(lines[(end + 1)..])
            .Select(line => line.StartsWith(Replaced, StringComparison.Ordinal) ? line[Replaced.Length..] : line));
    }

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static string[] Lines(string text) => text.Length == 0 ? [] : text.TrimEnd('\n').Split('\n');

    private static string[] Fields(string line) => line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>Queries to <paramref name="Proxy"/> reach the daemon, or <paramref name="Server"/> while the daemon is down.</summary>
public readonly record struct DnsFallback(IPAddress Proxy, IPAddress Server);
