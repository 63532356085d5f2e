using MeshNet.Linux.Dns;
using MeshNet.Protocol.Dns;

namespace MeshNet.Linux.Clients;

/// <summary>The table that balances virtual IPs for WireGuard clients, in their namespace.</summary>
public static class ClientVirtualIps
{
    public const string Table = "ip meshnet_client_vips";

    public static string Body(ImmutableArray<VirtualIp> addresses) => $$"""
        {{VirtualIpRules.Retries(addresses)}}
        chain connections {
            type nat hook prerouting priority {{HookPriority.VirtualIp}}; policy accept;
            {{string.Join('\n', addresses.Select(VirtualIpRules.Rule))}}
        }

        """;
}
