using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Tests.Nftables;

public sealed class CounterSetsTests
{
    /// <summary>The kernel's clock cannot be moved, so the count is one that is about to expire.</summary>
    [PrivilegedFact]
    public void After_a_count_has_expired_packets_pass_and_are_counted_again()
    {
        using TestNamespace host = new("count");
        host.Execute("ip", "link", "set", "lo", "up");
        host.Execute("nft", $$"""
            table ip counts {
            {{CounterSets.Declare(CounterSets.Seen, "ipv4_addr")}}
                chain out {
                    type filter hook output priority 0
            {{CounterSets.Rules("update", CounterSets.Seen, "ip daddr")}}
                }
            }
            add element ip counts seen { 127.0.0.1 . icmp . 0 timeout 100ms }
            """);
        Assert.True(Eventually.Holds(
            () => !host.Execute("nft", "list set ip counts seen").Contains("elements", StringComparison.Ordinal)));

        Assert.True(Eventually.Holds(() =>
        {
            host.Execute("ping", "-c", "1", "127.0.0.1");
            return CounterSets.Take(host.Namespace, "ip counts", one => one) is [{ What: "ping", Packets: > 0 }];
        }));
    }
}
