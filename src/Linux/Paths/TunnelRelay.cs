using MeshNet.Linux.Host;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.Paths;

/// <summary>Forwarding between the peers of the WireGuard device. The kernel does it, so it outlives the daemon.</summary>
internal sealed class TunnelRelay(RoutingNetlink netlink, string device)
{
    public const string Table = "ip meshnet_relay";

    private const string Forwarding = "ipv4/ip_forward";

    /// <summary>
    /// The receiver accepts from this host's peer entry only this host's address, so that becomes the source. This host's own pings into the inner tunnel keep theirs,
    /// or their answers would find no way back.
    /// </summary>
    public static string Body(string device, IPAddress source) => $$"""
        chain forward {
            type filter hook forward priority filter; policy drop;
            iifname "{{device}}" oifname "{{device}}" ip saddr {{TunnelAddresses.Sources}} ip daddr {{TunnelAddresses.Destinations}} accept
            iifname "{{device}}" oifname "{{device}}" ct direction reply accept
        }
        chain postrouting {
            type nat hook postrouting priority srcnat; policy accept;
            oifname "{{device}}" ip saddr != {{source}} ip daddr {{TunnelAddresses.Destinations}} snat to {{source}}
        }

        """;

    /// <exception cref="IOException">The kernel refused.</exception>
    public void Ensure(TunnelPlan plan, KernelResult result)
    {
        if (plan is { Relays: true, Addresses: { } own })
        {
            PlanDiffer.Apply(netlink, result, new()
            {
                Tables = [(Table, Body(device, own.Source))],

                // Packets leave by the device on which they came, and either setting makes the kernel send redirects.
                Sysctls =
                [
                    ("ipv4/conf/all/send_redirects", "0"),
                    ($"ipv4/conf/{device}/send_redirects", "0"),
                    (Forwarding, "1"),
                ],
            });
        }
        else if (Sysctl.Read(netlink.Namespace, Forwarding) != "0" && !MayStillRelay())
        {
            // A new namespace inherits the host's setting.
            PlanDiffer.Apply(netlink, result, new() { Tables = [(Table, null)], Sysctls = [(Forwarding, "0")] });
        }

        bool MayStillRelay() =>
            plan is { KeepsUnknown: true, Addresses: null } && NftablesTable.Exists(Table, netlink.Namespace);
    }
}
