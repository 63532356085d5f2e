using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// Tests whether a container's own firewall would admit a client from the internet. A probe packet is counted before
/// and after the input chains, and TCP's reply around the output chains. No handshake completes and no datagram is
/// delivered, so no service sees it.
/// </summary>
public static class ContainerFirewallProbe
{
    public const string Table = "ip meshnet_probe";

    private const string Arrived = "arrived";
    private const string Passed = "passed";
    private const string Replied = "replied";
    private const string Left = "departed";

    private static string Match => $"ip saddr {TransitAddresses.V4.Prober}";

    private static string Reply => $"ip daddr {TransitAddresses.V4.Prober} tcp flags & (syn | ack) == syn | ack";

    private static string Body => $$"""
        chain before {
            type filter hook input priority {{HookPriority.ProbeFirst}}; policy accept;
            {{Match}} tcp flags & rst == rst accept
            {{Match}} tcp flags & syn == 0 drop
            {{Match}} counter name {{Arrived}}
        }
        chain after {
            type filter hook input priority {{HookPriority.ProbeLast}}; policy accept;
            {{Match}} tcp flags & rst == rst accept
            {{Match}} counter name {{Passed}} meta l4proto udp drop
        }
        chain forwarded {
            type filter hook forward priority {{HookPriority.ProbeFirst}}; policy accept;
            {{Match}} drop
        }
        chain before_output {
            type filter hook output priority {{HookPriority.ProbeFirst}}; policy accept;
            {{Reply}} counter name {{Replied}}
        }
        chain after_output {
            type filter hook postrouting priority {{HookPriority.ProbeLast}}; policy accept;
            {{Reply}} counter name {{Left}}
        }

        """;

    /// <summary>Which of the hooks "input" and "output" a container filters. Most have no firewall.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public static string[] FilteredHooks(NetworkNamespace container) =>
    [
        .. BaseChain.List(container)
            .Where(chain => chain.Hook is "input" or "output" && !NftablesTable.IsOurs(chain.Table))
            .Select(chain => chain.Hook),
        .. IptablesCache.HasLegacyTable(container, isIpv6: false, "filter") ? ["input", "output"] : Array.Empty<string>(),
    ];

    /// <returns>Each is true only if such a packet was seen before the firewall, and none after it.</returns>
    /// <exception cref="IOException">nftables refused.</exception>
    public static (bool Request, bool Reply) FindDrops(
        NetworkNamespace host, NetworkNamespace container, string protocol, IPEndPoint target)
    {
        NftablesTable table = new(Table, [Arrived, Passed, Replied, Left], Body, container);
        table.Ensure();
        TableContents? before = table.Read();
        SocketType type = protocol == "tcp" ? SocketType.Stream : SocketType.Dgram;
        using Socket socket = host.CreateSocket(AddressFamily.InterNetwork, type);
        socket.Ttl = IngressMark.Ttl;
        socket.Blocking = false;
        try
        {
            socket.Bind(new IPEndPoint(TransitAddresses.V4.Prober, 0));
            socket.Connect(target);
            socket.Send(ReadOnlySpan<byte>.Empty);
        }
        catch (SocketException)
        {
            // A TCP connection never completes. The counters tell what became of the packet.
        }

        TableContents? after = table.Read();

        // Closing without a timeout sends a reset, which ends the container's half-open connection.
        socket.Close(timeout: 0);
        return (HasRisen(Arrived) && !HasRisen(Passed), HasRisen(Replied) && !HasRisen(Left));

        bool HasRisen(string counter) => after?.PacketsOf(counter) > before?.PacketsOf(counter);
    }
}
