using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.FirewallProbes;

/// <summary>
/// Tests whether containers reach their own host's ingress ports. Their connections end at the daemon's proxy, so they pass the input chains, unlike other
/// clients'. A probe packet is noted before and after those chains, and then dropped, so that no service sees it.
/// </summary>
internal static class IngressProbe
{
    private const string Sent = "ingress_sent";
    private const string Passed = "ingress_passed";
    private const string Key = "iifname . meta l4proto . th dport";

    /// <summary>The first packet may have to wait for ARP.</summary>
    private const int Tries = 3;

    /// <summary>Its part of <see cref="EgressProbe.Table"/>.</summary>
    public static string Body => $$"""
        {{Set(Sent)}}
        {{Set(Passed)}}
        chain ingress_before {
            type filter hook input priority {{HookPriority.ProbeFirst}}; policy accept;
            {{Match}} update @{{Sent}} { {{Key}} }
        }
        chain ingress_after {
            type filter hook input priority {{HookPriority.ProbeLast}}; policy accept;
            {{Match}} update @{{Passed}} { {{Key}} } drop
        }

        """;

    private static string Match =>
        $"ip ttl {EgressProbe.TimeToLive} iifname {{ {string.Join(", ", EgressProbe.Bridges.Select(bridge => $"\"{bridge}\""))} }} th sport {EgressProbe.DiscardPort}";

    /// <param name="ports">All of them arrive on one bridge.</param>
    /// <returns>The ports whose packets the host's firewall dropped; null if no packet reached the host.</returns>
    public static ImmutableArray<InboundTraffic>? Run(NftablesTable table, NetworkNamespace container, IPAddress gateway, ImmutableArray<InboundTraffic> ports)
    {
        ImmutableArray<InboundTraffic> lost = ports;
        TableContents? seen = null;
        for (int attempt = 0; attempt < Tries && !lost.IsEmpty; attempt++)
        {
            foreach (InboundTraffic port in lost)
            {
                Send(container, gateway, port);
            }

            seen = table.Read();
            lost = [.. lost.Where(port => !Has(Passed, port))];
        }

        return lost.Length < ports.Length || lost.Any(port => Has(Sent, port)) ? [.. lost.Where(port => Has(Sent, port))] : null;

        bool Has(string set, InboundTraffic port) =>
            seen?.ElementsOf(set).Contains($"{port.Link} . {port.Protocol} . {port.Port}") == true;
    }

    private static string Set(string name) => $"set {name} {{\n    type ifname . inet_proto . inet_service\n    flags dynamic,timeout\n    timeout 2s\n}}";

    private static void Send(NetworkNamespace container, IPAddress gateway, InboundTraffic port)
    {
        using Socket socket = container.CreateSocket(AddressFamily.InterNetwork, port.Protocol == "tcp" ? SocketType.Stream : SocketType.Dgram);
        try
        {
            (socket.Ttl, socket.Blocking) = (EgressProbe.TimeToLive, false);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(IPAddress.Any, EgressProbe.DiscardPort));
            socket.Connect(gateway, port.Port!.Value);
            socket.Send(ReadOnlySpan<byte>.Empty);
        }
        catch (SocketException)
        {
            // A TCP connection never completes. The sets tell that from a packet that was refused, or never sent.
        }
    }
}
