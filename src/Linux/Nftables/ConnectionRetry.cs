using MeshNet.Linux.Namespaces;
using Tmds.Linux;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// Balances a TCP connection again if its container refuses it or does not answer, as just after a stop or a power cut.
/// Conntrack forgets such a connection, the client repeats its SYN after a second, and the DNAT rules choose again.
/// </summary>
public static class ConnectionRetry
{
    /// <summary>
    /// Later attempts are left alone. So a port that no container has open is still refused, and a container whose
    /// answer takes longer than <see cref="Interval"/> is still reached.
    /// </summary>
    public const int RetriesMax = 2;

    /// <summary>An object that makes conntrack forget an unanswered SYN before the client repeats it.</summary>
    internal const string ShortTimeout = "ct timeout unanswered { protocol tcp; policy = { syn_sent: 1 }; }";

    /// <summary>Linux repeats a SYN after this time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly string s_budget = $"limit rate 1/minute burst {RetriesMax} packets";

    private static readonly Lazy<bool> s_hasTimeouts = new(HasTimeouts);

    /// <summary>Sets and chains for the table that translates the connections.</summary>
    /// <param name="connections">Matches the connections that another container could take.</param>
    /// <param name="servers">Matches the packets from the addresses to which those are translated.</param>
    public static string Body(string connections, string servers) => $$"""
        {{Ports("refused", "5s")}}
        chain retry {
            meta l4proto tcp add @refused { ct original proto-src {{s_budget}} } drop
        }
        chain refusals {
            type filter hook prerouting priority {{HookPriority.Refusals}}; policy accept;
            tcp flags & rst == rst ct direction reply ct status dying {{connections}} goto retry
            # A late answer to a forgotten attempt would draw a reset, which may end a later attempt.
            ct state invalid tcp flags & (syn | ack) == syn | ack {{servers}} drop
        }
        {{(s_hasTimeouts.Value ? Attempts(connections) : "")}}

        """;

    /// <summary>A NAT chain sees only a connection's first packet, so established ones pay nothing.</summary>
    private static string Attempts(string connections) => $$"""
        {{Ports("attempts", "10s")}}
        {{ShortTimeout}}
        chain first_attempts {
            type nat hook postrouting priority {{HookPriority.ShortTimeout}}; policy accept;
            meta l4proto tcp {{connections}} add @attempts { tcp sport {{s_budget}} } ct timeout set "unanswered"
        }
        """;

    private static string Ports(string name, string timeout) => $$"""
        set {{name}} {
            type inet_service
            size 65535
            flags dynamic,timeout
            timeout {{timeout}}
        }
        """;

    /// <summary>A kernel without CONFIG_NF_CONNTRACK_TIMEOUT would refuse the whole table.</summary>
    private static bool HasTimeouts()
    {
        try
        {
            using NetworkNamespace scratch = NamespaceFile.CreateUnmounted();
            NftablesRunner.Run($"table ip probe {{ {ShortTimeout}; }}", scratch);
            return true;
        }
        catch (IOException refusal)
        {
            // Any other error also hits the real tables, whose problems report it.
            int? errno = (refusal as NftablesException)?.Errno;
            return errno != LibC.ENOENT && errno != LibC.EOPNOTSUPP;
        }
    }
}
