using MeshNet.Hosting.Addresses;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Underlay;

/// <summary>Chooses which of a host's addresses to keep advertising.</summary>
/// <param name="addresses">The host's addresses.</param>
/// <param name="suggest">The default route's address, or the only address, if any.</param>
internal sealed class UnderlayChoice(IReadOnlyList<HostAddress> addresses, Func<HostAddress?> suggest)
{
    /// <summary>Limit on the secondary addresses remembered for an interface.</summary>
    private const int SecondariesMax = 1024;

    /// <summary>Limit on the other addresses that a note lists.</summary>
    private const int ListedMax = 5;

    /// <summary>VirtualBox and QEMU give every guest this address behind their NAT, so it leads to no particular host.</summary>
    private static readonly IPAddress s_guestNat = new([10, 0, 2, 15]);

    /// <summary>Chooses the address of a new mesh: the default route's, unless that is a hypervisor's NAT and there is another card.</summary>
    /// <returns>The address, with a note for the operator if the choice may be wrong; null if there is none.</returns>
    public (HostAddress Address, string Note)? First()
    {
        if (Reachable(suggest()) is not { } routed)
        {
            return null;
        }

        HostAddress[] others =
        [
            .. addresses.Where(other => other.LinkName != routed.LinkName && other.Address.AddressFamily == routed.Address.AddressFamily && Reachable(other) is not null)
                .DistinctBy(other => other.LinkName),
        ];
        HostAddress chosen = (routed.Address.Equals(s_guestNat) ? others.FirstOrDefault(other => other is { IsBridge: false, Mac: not null }) : null) ?? routed;
        string[] rest = [.. others.Prepend(routed).Where(other => other != chosen).Take(ListedMax).Select(Describe)];
        if (rest.Length == 0 && !chosen.Address.Equals(s_guestNat))
        {
            return (chosen, "");
        }

        string also = rest.Length == 0 ? "" : $", and also has {string.Join(", ", rest)}";
        return (chosen, $"this host advertises {Describe(chosen)}{also}. If the other hosts cannot reach it there, run 'meshnet leave', then 'meshnet init --advertise ADDRESS'");
    }

    private static string Describe(HostAddress address) =>
        $"{address.Address} on {address.LinkName}{(address.Address.Equals(s_guestNat) ? " (usually behind a hypervisor's NAT)" : "")}";

    public HostAddress? Find(IPAddress address) => addresses.FirstOrDefault(candidate => candidate.Address.Equals(address));

    /// <inheritdoc cref="AddressPattern.Resume"/>
    public IPAddress? Match(AddressPattern? pattern, LastUnderlay? last) => pattern?.Resume(addresses, last);

    /// <param name="given">The addresses that the operator gave, by priority.</param>
    /// <param name="last">The last underlay address; null if unknown.</param>
    public HostAddress? Resume(IReadOnlyList<IPAddress> given, LastUnderlay? last) =>
        given.Select(Find).FirstOrDefault(found => found is not null)
        ?? (last is { FollowsRoute: true } && Reachable(suggest()) is { } routed && routed.Address.AddressFamily == last.Address.AddressFamily ? routed
            : last is not null ? Find(last.Joined ?? last.Address) ?? Find(last.Address) ?? Successor(last)
            : given.Count == 0 ? Reachable(suggest())
            : null);

    /// <summary>The static addresses that share an interface with the chosen one.</summary>
    public ImmutableArray<IPAddress> Secondaries(HostAddress chosen) =>
        [.. Beside(chosen.LinkName, chosen.Address).Where(other => !other.IsDynamic).Select(other => other.Address).Take(SecondariesMax)];

    /// <summary>
    /// The replacement for a lost address, as after a new DHCP lease. Never one on another interface, which other hosts may not reach, nor a floating IP, which may move
    /// to another host: an address that was there before, or one without a subnet.
    /// </summary>
    private HostAddress? Successor(LastUnderlay last) => Beside(last.LinkName, last.Address)
        .Where(other => other.IsDynamic || (!last.Secondaries.Contains(other.Address) && other.PrefixLength < 8 * other.Address.GetAddressBytes().Length))
        .OrderByDescending(other => other.IsDynamic)
        .FirstOrDefault();

    private IEnumerable<HostAddress> Beside(string link, IPAddress address) =>
        addresses.Where(other => other.LinkName == link && other.Address.AddressFamily == address.AddressFamily && !other.Address.Equals(address));

    /// <summary>Null for an address on a Docker or MeshNet bridge, which other hosts cannot reach. A bridge such as br-lan may be the uplink.</summary>
    public static HostAddress? Reachable(HostAddress? address) =>
        address is null
        || address.LinkName is GatewayLinks.Bridge or "lo"
        || address.LinkName.StartsWith("docker", StringComparison.Ordinal)
        || OverlayLinks.IsName(address.LinkName, OverlayLinks.HostPrefix)
        || DockerBridges.IsOne(address.LinkName)
            ? null
            : address;
}
