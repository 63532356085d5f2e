using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Paths;

/// <summary>Forwarding between the peers of the WireGuard device. The kernel does it, so it outlives the daemon.</summary>
internal sealed class TunnelRelay(NetworkNamespace inside, string device)
{
    public const string Table = "ip meshnet_relay";

    private const string Settings = "/proc/sys/net/ipv4";
    private const string Forwarding = "ip_forward";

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
        NftablesTable table = new(Table, [], Body(device, plan.Addresses?.Source ?? IPAddress.Any), inside);
        if (plan is { Relays: true, Addresses: not null })
        {
            result.Edited(table.Ensure());

            // Packets leave by the device on which they came, and the kernel sends redirects if either setting allows it.
            result.Edited(Set("conf/all/send_redirects", "0"));
            result.Edited(Set($"conf/{device}/send_redirects", "0"));
            result.Edited(Set(Forwarding, "1"));
        }
        else if (Get(Forwarding) != "0" && !(plan is { KeepsUnknown: true, Addresses: null } && table.Read() is not null))
        {
            // A new namespace inherits the host's setting.
            result.Edited(Set(Forwarding, "0"));
            result.Edited(table.Delete());
        }
    }

    private string Get(string setting) => inside.Run(() => File.ReadAllText($"{Settings}/{setting}").Trim());

    private string? Set(string setting, string value)
    {
        if (Get(setting) == value)
        {
            return null;
        }

        inside.Run(() => File.WriteAllText($"{Settings}/{setting}", value));
        return $"set {setting} to {value} in the tunnel's namespace";
    }
}
