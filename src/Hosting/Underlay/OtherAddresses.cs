using MeshNet.Hosting.Configuration;
using MeshNet.Linux.Host;
using MeshNet.Linux.Names;

namespace MeshNet.Hosting.Underlay;

/// <summary>Chooses the addresses that other hosts may try beside the advertised one.</summary>
internal static class OtherAddresses
{
    /// <summary>
    /// One address of each family on each interface: a further one may be a floating IP. Bridges mostly lead to local containers or virtual machines, a private address that is
    /// not on Ethernet is a VPN's and slower, and a host that listens on one address offers no other.
    /// </summary>
    public static LocalUnderlay Describe(IReadOnlyList<HostAddress> all, UnderlayLink link, MeshNetSettings settings)
    {
        IPAddress listen = settings.Packets.Listen.Address;
        IEnumerable<HostAddress> offered = all
            .Where(address => address.LinkName == link.LinkName || IsUplink(address))
            .Where(address => address.Address.AddressFamily == link.Own.AddressFamily || address.LinkName == link.LinkName || !LocalUnderlay.IsPrivate(address.Address))
            .Where(address => address.Address.AddressFamily == link.Own.AddressFamily || settings.Packets.IsDualStack)
            .OrderBy(address => !address.Address.Equals(link.Own))
            .DistinctBy(address => (address.LinkName, address.Address.AddressFamily))
            .Where(address => !address.Address.Equals(link.Address.Address));
        return new()
        {
            Addresses = [.. all.Select(address => new SubnetAddress(address.Address, address.PrefixLength))],
            Published = listen.Equals(IPAddress.Any) || listen.Equals(IPAddress.IPv6Any) ? [.. offered.Select(address => address.Address).Take(PathsRecord.AddressesMax)] : [],
            Relays = settings.Nat.Relays,
            Punches = settings.Nat.Punches,
            ClearText = settings.ClearText,
        };
    }

    private static bool IsUplink(HostAddress address) =>
        UnderlayChoice.Reachable(address) is { IsBridge: false } && !address.LinkName.StartsWith(OverlayNames.GatewayLinkPrefix, StringComparison.Ordinal)
        && (address.Mac is not null || !LocalUnderlay.IsPrivate(address.Address));
}
