using System.Buffers;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Host;

namespace MeshNet.Node.Underlay;

/// <summary>Chooses which of a host's addresses to keep advertising.</summary>
/// <param name="addresses">The host's addresses.</param>
/// <param name="suggest">The default route's address, or the only address, if any.</param>
internal sealed class UnderlayChoice(IReadOnlyList<HostAddress> addresses, Func<HostAddress?> suggest)
{
    /// <summary>Docker names its bridges br- plus this many digits of the network id.</summary>
    private const int BridgeDigits = 12;

    /// <summary>Limit on the secondary addresses remembered for an interface.</summary>
    private const int SecondariesMax = 1024;

    private static readonly SearchValues<char> s_digits = SearchValues.Create("0123456789abcdef");

    public HostAddress? Find(IPAddress address) => addresses.FirstOrDefault(candidate => candidate.Address.Equals(address));

    /// <param name="given">The addresses that the operator gave, by priority.</param>
    /// <param name="last">The last underlay address; null if unknown.</param>
    public HostAddress? Resume(IReadOnlyList<IPAddress> given, LastUnderlay? last) =>
        given.Select(Find).FirstOrDefault(found => found is not null)
        ?? (last is not null ? Find(last.Joined ?? last.Address) ?? Find(last.Address) ?? Successor(last)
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
        || (address.LinkName.Length == "br-".Length + BridgeDigits
            && address.LinkName.StartsWith("br-", StringComparison.Ordinal)
            && !address.LinkName.AsSpan("br-".Length).ContainsAnyExcept(s_digits))
            ? null
            : address;
}
