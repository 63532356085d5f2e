using System.Buffers;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Host;

namespace MeshNet.Node.Underlay;

/// <summary>Chooses among a host's addresses the one that the others go on to reach it at.</summary>
/// <param name="addresses">Those that it has.</param>
/// <param name="suggest">The one that goes with its default route, or the only one, if there is any.</param>
internal sealed class UnderlayChoice(IReadOnlyList<HostAddress> addresses, Func<HostAddress?> suggest)
{
    /// <summary>Of the names that Docker makes for its bridges: br- and so many digits of the network's id.</summary>
    private const int BridgeDigits = 12;

    /// <summary>So many of an interface's further addresses are remembered.</summary>
    private const int SecondariesMax = 1024;

    private static readonly SearchValues<char> s_digits = SearchValues.Create("0123456789abcdef");

    public HostAddress? Find(IPAddress address) => addresses.FirstOrDefault(candidate => candidate.Address.Equals(address));

    /// <param name="given">What the operator has named, the most telling first.</param>
    /// <param name="last">Where the host was reached; null where that is not known.</param>
    public HostAddress? Resume(IReadOnlyList<IPAddress> given, LastUnderlay? last) =>
        given.Select(Find).FirstOrDefault(found => found is not null)
        ?? (last is not null ? Find(last.Joined ?? last.Address) ?? Find(last.Address) ?? Successor(last)
            : given.Count == 0 ? Reachable(suggest())
            : null);

    /// <summary>The static addresses that share an interface with the chosen one.</summary>
    public ImmutableArray<IPAddress> Secondaries(HostAddress chosen) =>
        [.. Beside(chosen.LinkName, chosen.Address).Where(other => !other.IsDynamic).Select(other => other.Address).Take(SecondariesMax)];

    /// <summary>
    /// What took the place of an address that is gone, as after a new DHCP lease. It is never on another interface, which the other hosts may not
    /// reach, and never a floating address, which may be another host's in a moment: one that was there before, or one without a subnet.
    /// </summary>
    private HostAddress? Successor(LastUnderlay last) => Beside(last.LinkName, last.Address)
        .Where(other => other.IsDynamic || (!last.Secondaries.Contains(other.Address) && other.PrefixLength < 8 * other.Address.GetAddressBytes().Length))
        .OrderByDescending(other => other.IsDynamic)
        .FirstOrDefault();

    private IEnumerable<HostAddress> Beside(string link, IPAddress address) =>
        addresses.Where(other => other.LinkName == link && other.Address.AddressFamily == address.AddressFamily && !other.Address.Equals(address));

    /// <summary>
    /// Null for an address on one of Docker's own bridges or ours, where no other host reaches this one. One such as br-lan may well be the way out.
    /// </summary>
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
