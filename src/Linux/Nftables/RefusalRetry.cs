namespace MeshNet.Linux.Nftables;

/// <summary>
/// Balances a refused TCP connection anew. A stopping server may close its port before other hosts know of the stop.
/// Its reset makes conntrack forget the connection, so if the client never sees that reset, it repeats its SYN after a
/// second, and the DNAT rules choose again.
/// </summary>
public static class RefusalRetry
{
    /// <summary>A later reset reaches the client, so a port that no container has open is still refused.</summary>
    public const int RetriesMax = 2;

    /// <summary>Linux repeats a SYN after this time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly string s_budget = $"limit rate 1/minute burst {RetriesMax} packets";

    /// <summary>A set and a chain for the table that translates the connections.</summary>
    /// <param name="connections">Matches the connections that another container could take.</param>
    public static string Body(string connections) => $$"""
        set refused {
            type inet_service
            size 65535
            flags dynamic,timeout
            timeout 5s
        }
        chain retry {
            meta l4proto tcp add @refused { ct original proto-src {{s_budget}} } drop
        }
        chain refusals {
            type filter hook prerouting priority {{HookPriority.Refusals}}; policy accept;
            tcp flags & rst == rst ct direction reply ct status dying {{connections}} goto retry
        }

        """;
}
