using MeshNet.Linux.FirewallProbes;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Egress;

/// <summary>Counts the outbound connections of watched containers. It drops and changes no packet.</summary>
/// <exception cref="NftablesException">From every operation, when the kernel refuses.</exception>
internal sealed class WatchTable(NetworkNamespace host)
{
    public const string Name = "inet meshnet_egress_watch";

    private const string Bridges = $"{{ \"{EngineGateway.NetworkName}\", \"{GatewayLinks.Bridge}\" }}";

    private readonly NftablesTable _table = new(Name, [], Body, host);

    public static string Body => $$"""
        {{Family("ip", "ipv4_addr")}}
        {{Family("ip6", "ipv6_addr")}}
        chain first_packet {
            ip ttl {{EgressProbe.TimeToLive}} th sport {{EgressProbe.DiscardPort}} accept
            ip ttl {{EgressProbe.TimeToLive}} udp dport {{EgressProbe.DiscardPort}} accept
            {{ProbeTtl.Rules("accept")}}
            ip saddr @ip_watched ip daddr != 224.0.0.0/3 goto count_ip
            ip6 saddr @ip6_watched ip6 daddr != ff00::/8 goto count_ip6
        }
        chain prerouting {
            type filter hook prerouting priority {{HookPriority.EgressWatch}}; policy accept;
            ct state new ct status & confirmed == 0 iifname {{Bridges}} goto first_packet
        }

        """;

    /// <returns>A description of the change; null if none was needed.</returns>
    public string? Ensure(EgressPlan plan)
    {
        if (plan is { Watched.IsEmpty: true, KeepsWatched: false })
        {
            return _table.Delete();
        }

        Dictionary<string, ImmutableSortedSet<string>> wanted = new()
        {
            ["ip_watched"] = Of(AddressFamily.InterNetwork),
            ["ip6_watched"] = Of(AddressFamily.InterNetworkV6),
        };
        TableContents? present = _table.Read(wanted.Keys);
        string[] added = [.. wanted.SelectMany(set => set.Value.Except(present?.ElementsOf(set.Key) ?? []))];

        // What is left for a new address belongs to its former holder.
        Take([.. added.Select(IPAddress.Parse)]);
        return _table.Ensure(present, wanted, (_, _) => plan.KeepsWatched);

        ImmutableSortedSet<string> Of(AddressFamily family) =>
            NftablesTable.Elements(plan.Watched.Where(address => address.AddressFamily == family));
    }

    public ImmutableArray<EgressCount> Take(ImmutableArray<IPAddress> sources) => sources.IsEmpty
        ? []
        : CounterSets.Take(host, Name, one => Decode(one) is { } seen && sources.Contains(seen.Source!) ? seen : null);

    private static EgressCount? Decode(CountedElement one)
    {
        int bytes = (one.Key.Length - 8) / 2;
        return bytes is 4 or 16
            ? new(ConnectionOutcome.Allowed, new(one.Key.AsSpan(bytes, bytes)), one.What, one.Packets, one.Age)
            {
                Source = new(one.Key.AsSpan(0, bytes)),
            }
            : null;
    }

    private static string Family(string ip, string type) => $$"""
        set {{ip}}_watched {
            type {{type}}
        }
        {{CounterSets.Declare($"{ip}_{CounterSets.Seen}", $"{type} . {type}", timeout: "1d")}}
        chain count_{{ip}} {
            {{CounterSets.Rules("update", $"{ip}_{CounterSets.Seen}", $"{ip} saddr . {ip} daddr")}}
        }
        """;
}
