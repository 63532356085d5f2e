using MeshNet.Protocol.Paths;

namespace MeshNet.Hosting.Addresses;

/// <summary>The underlay address last used.</summary>
/// <param name="Address">The address.</param>
/// <param name="LinkName">The interface that had the address.</param>
/// <param name="Paths">The path MTUs, if any was below the link MTU; otherwise null. The stored text has only the smallest.</param>
public sealed record LastUnderlay(IPAddress Address, string LinkName, MeasuredMtus? Paths = null)
{
    private const char Separator = ' ';

    /// <summary>The address of the init or join, to which this host returns when it is back; null while that is <see cref="Address"/>.</summary>
    public IPAddress? Joined { get; init; }

    /// <summary>The private subnet of the init or join, or none. Null in a store that 0.6.0 wrote.</summary>
    public ValueArray<IPNetwork>? JoinedOver { get; init; }

    /// <summary>The interface's other static addresses. They may be floating IPs, so this host never moves to them.</summary>
    public ValueArray<IPAddress> Secondaries { get; init; } = [];

    /// <summary>This host is behind NAT. Nobody sends to its address unasked, so it can move to whichever interface has the default route.</summary>
    public bool FollowsRoute { get; init; }

    public override string ToString() =>
        $"{Address}{Separator}{LinkName}" + (Paths?.Smallest is { } mtu ? string.Create(CultureInfo.InvariantCulture, $"{Separator}{mtu}") : "");

    /// <summary>Null if the text is invalid.</summary>
    public static LastUnderlay? Parse(string text) =>
        text.Split(Separator) is [var address, { Length: > 0 } link, .. { Length: <= 1 } rest]
        && IPAddress.TryParse(address, out IPAddress? parsed)
            ? new(parsed, link, rest is [var path] ? ParseMtu(path) : null)
            : null;

    private static MeasuredMtus? ParseMtu(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort mtu) && mtu >= MtuSearch.BytesMin
            ? new(mtu)
            : null;
}
