using System.Text.Json;

namespace MeshNet.Contracts;

/// <param name="Advertise">The address that other hosts reach this one at, with an optional port; empty: chosen by the default route.</param>
/// <param name="AdvertiseExternal">The public IPv4 address of a host behind 1:1 NAT, or a DNS name for it; or empty.</param>
public sealed record InitRequest(string Advertise = "", string AdvertiseExternal = "");

/// <param name="Token">From <c>meshnet token</c> on a host of the mesh. A member needs none.</param>
/// <param name="Address">Names or addresses of members, with or without a port, separated by white space or commas.</param>
/// <param name="Replace">The name or id of this machine's former member, which is removed and asserted off; or empty.</param>
/// <param name="AdvertiseExternal">The public IPv4 address of a host behind 1:1 NAT, or a DNS name for it; or empty.</param>
public sealed record JoinCommand(string Token, string Address, string Advertise = "", string Replace = "", string AdvertiseExternal = "");

/// <param name="Subnet">CIDR; empty: allocated from the automatic pool.</param>
/// <param name="EnableIPv6">Containers get IPv6 addresses as well.</param>
/// <param name="IPv6Subnet">CIDR; empty: a new one.</param>
/// <param name="IPRange">CIDR; empty: containers get addresses out of the whole subnet.</param>
/// <param name="EnableIPv4">False: containers get only IPv6 addresses.</param>
/// <param name="AuxiliaryAddresses">Named addresses that are reserved from allocation.</param>
public sealed record NetworkRequest(
    string Name,
    string Subnet = "",
    bool Internal = false,
    ImmutableSortedDictionary<string, string>? Labels = null,
    ImmutableSortedDictionary<string, string>? Options = null,
    bool EnableIPv6 = false,
    string IPv6Subnet = "",
    bool EnableIPv4 = true,
    string IPRange = "",
    ImmutableSortedDictionary<string, string>? AuxiliaryAddresses = null)
{
    /// <summary>Additional IPv4 subnets, in CIDR notation.</summary>
    public ImmutableArray<string> FurtherSubnets { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>A command's result: a message or an id.</summary>
public sealed record Answer(string Message);

/// <summary>The body of every status of 400 and above.</summary>
/// <param name="Error">The message for a person; its wording may change.</param>
/// <param name="Code">The class of the reason, one of nine.</param>
/// <param name="Reason">The precise reason. Later versions may add values.</param>
public sealed record Failure(string Error, string Code = "", string Reason = "")
{
    public static Failure Of(string error, RefusalCode code) => new(error, NameOf(code.Class()), NameOf(code));

    private static string NameOf(RefusalCode code) => JsonNamingPolicy.KebabCaseLower.ConvertName(code.ToString());
}
