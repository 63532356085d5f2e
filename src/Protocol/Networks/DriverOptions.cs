using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// A network's driver options (<c>-o</c>). One table lists meshnet's own, each with a short and a long name, and those of other drivers that users are likely to
/// try. Any other name is refused, since Docker itself accepts all.
/// </summary>
/// <param name="Mtu">The containers' MTU in bytes; 0: the underlay's minus the encapsulation.</param>
/// <param name="Multicast">Broadcast goes to every host of the network, and multicast to those with listeners.</param>
/// <param name="AllowsSpoofing">A container may send from MAC and IP addresses that are not its own.</param>
/// <param name="EndpointMode">How DNS answers for a name that several containers share.</param>
/// <param name="IsOpen">Containers accept traffic from the whole network, unless they have allow rules.</param>
/// <param name="IsDirect">Packets between hosts on one segment travel without VXLAN.</param>
/// <param name="IsRouted">Hosts and outside machines can also reach the containers by routes.</param>
/// <param name="IsEncrypted">Traffic between hosts uses WireGuard; null: the creating host's default.</param>
public sealed record DriverOptions(
    int Mtu, bool Multicast, bool AllowsSpoofing, EndpointMode EndpointMode, bool IsOpen, bool IsDirect, bool IsRouted, bool? IsEncrypted)
{
    private const int MtuMin = 576;
    private const int MtuMax = 65485;
    private const string BridgePrefix = "com.docker.network.bridge.";

    /// <summary>Swarm's name for this mode.</summary>
    private const string AllMode = "dnsrr";
    private const string OneMode = "one";

    private const string VxlanMode = "vxlan";
    private const string DirectMode = "direct";
    private const string RoutedMode = "routed";

    private static readonly ImmutableArray<Offered> s_offered =
    [
        new(
            "mtu", "com.docker.network.driver.mtu", value => IsMtu(value) ? null : $"give a number of bytes from {MtuMin} to {MtuMax}",
            $"The containers' MTU, {MtuMin} to {MtuMax}. The default and upper limit is what the underlay carries."),
        new(
            "multicast", "meshnet.multicast", value => Flag(value) is null ? "give true or false" : null,
            "`true` carries broadcast and multicast across hosts. Default: `false`."),
        new(
            "spoofing", "meshnet.spoofing", value => value is "allow" or "deny" ? null : "give allow or deny",
            "`allow` lets containers use addresses that are not their own, for routers and floating IPs, and floods broadcast to every host. Default: `deny`."),
        new(
            "endpoint-mode", "meshnet.endpoint-mode",
            value => value is AllMode or OneMode ? null : $"give {AllMode} or {OneMode}; for a virtual IP, use --aux-address NAME=ADDRESS",
            $"A service name resolves to all its containers (`{AllMode}`, the default), or to one at random (`{OneMode}`)."),
        new(
            "icc", BridgePrefix + "enable_icc", value => Flag(value) is null ? "give true or false" : null,
            "`false` denies all traffic between containers that no `meshnet.allow` label permits. Default: `true`."),
        new(
            "mode", "meshnet.mode", value => value is VxlanMode or DirectMode or RoutedMode ? null : $"give {VxlanMode}, {DirectMode} or {RoutedMode}",
            $"`{VxlanMode}` is the default. `{DirectMode}` skips VXLAN between hosts on one segment. `{RoutedMode}` also lets hosts and outside machines "
            + $"reach containers by address. Neither `{DirectMode}` nor `{RoutedMode}` can be encrypted."),
        new(
            "encrypted", "meshnet.encrypted", value => Flag(value) is null ? "give true or false" : null,
            "`true` sends traffic between hosts through WireGuard. Default: the setting `overlay.encrypted`."),
    ];

    private static readonly ImmutableArray<Unsupported> s_unsupported =
    [
        new(
            ["ip_masquerade", BridgePrefix + "enable_ip_masquerade"],
            true,
            "egress is always masqueraded: use --internal for a network without egress"),
        new(["enable_ipv6", "com.docker.network.enable_ipv6"], false, "use --ipv6 instead"),
        new(["host_binding_ipv4", BridgePrefix + "host_binding_ipv4"], null, "publish on one address of the host with -p ADDRESS:PORT:PORT instead"),
        new(
            ["vni", "vxlanid_list", "com.docker.network.driver.overlay.vxlanid_list"],
            null,
            "meshnet assigns VNIs itself, so that none is used twice: leave it out"),
        new(["parent"], null, "it belongs to the drivers macvlan and ipvlan, which can be used with --ipam-driver meshnet as well"),
        new(["macvlan_mode"], null, "it belongs to the driver macvlan, which can be used with --ipam-driver meshnet as well"),
        new(["ipvlan_mode"], null, "it belongs to the driver ipvlan, which can be used with --ipam-driver meshnet as well"),
        new(
            ["container_iface_prefix", "com.docker.network.container_iface_prefix"], null, "interfaces are called eth0 and so on: leave it out"),
        new(["meshnet.network"], null, "it is not an option for users: leave it out"),
    ];

    /// <summary>Every option, for the reference page.</summary>
    public static IEnumerable<(string Name, string LongName, string Description)> Described =>
        s_offered.Select(offered => (offered.Short, offered.Long, offered.Description));

    /// <summary>Why a network cannot be made with these options, as a sentence that says what to do; null when it can.</summary>
    /// <param name="isInternal">The network has no egress.</param>
    public static string? Check(ImmutableSortedDictionary<string, string> options, bool isInternal = false)
    {
        foreach ((string name, string value) in options)
        {
            string? refusal = s_offered.FirstOrDefault(offered => offered.IsCalled(name)) is { } known ? Evaluate(known, name, value, options)
                : s_unsupported.FirstOrDefault(unsupported => unsupported.IsCalled(name)) is { } other ? other.Check(name, value)
                : Unknown(name);
            if (refusal is not null)
            {
                return refusal;
            }
        }

        return Of(options) switch
        {
            { IsOpen: false, AllowsSpoofing: true } =>
                "-o icc=false is not possible with -o spoofing=allow: a container could bypass the allow rules by spoofing another's address. Leave one of them out",
            { IsRouted: true } when isInternal =>
                "-o mode=routed is not possible with --internal: it connects the network to the outside. Leave one of them out",
            { IsDirect: true, AllowsSpoofing: true } both =>
                $"-o mode={(both.IsRouted ? RoutedMode : DirectMode)} is not possible with -o spoofing=allow: without VXLAN, a host accepts packets only from a "
                + "container's own address. Leave one of them out",
            { IsDirect: true, IsEncrypted: true } both =>
                $"-o mode={(both.IsRouted ? RoutedMode : DirectMode)} is not possible with -o encrypted: its packets are sent unencrypted. Leave one of them out",
            _ => null,
        };
    }

    /// <summary>Parses options that <see cref="Check"/> accepted on some host, ignoring any that only another version knows.</summary>
    public static DriverOptions Of(ImmutableSortedDictionary<string, string> options) => new(
        Find(options, s_offered[0]) is { } mtu && IsMtu(mtu) ? int.Parse(mtu, CultureInfo.InvariantCulture) : 0,
        Find(options, s_offered[1]) is { } multicast && Flag(multicast) == true,
        Find(options, s_offered[2]) == "allow",
        Find(options, s_offered[3]) == OneMode ? EndpointMode.One : EndpointMode.All,
        Find(options, s_offered[4]) is not { } icc || Flag(icc) != false,
        Find(options, s_offered[5]) is DirectMode or RoutedMode,
        Find(options, s_offered[5]) == RoutedMode,
        Find(options, s_offered[6]) is { } encrypted ? Flag(encrypted) : null);

    private static string? Find(ImmutableSortedDictionary<string, string> options, Offered offered) =>
        options.TryGetValue(offered.Short, out string? value) || options.TryGetValue(offered.Long, out value) ? value : null;

    private static string? Evaluate(Offered known, string name, string value, ImmutableSortedDictionary<string, string> options) =>
        name == known.Long && options.ContainsKey(known.Short) ? $"-o {known.Short} and -o {known.Long} are one option: give it once"
        : known.Wrong(value) is { } remedy ? $"-o {name}={value} is not possible: {remedy}"
        : null;

    private static string Unknown(string name)
    {
        if (name.StartsWith(BridgePrefix, StringComparison.Ordinal))
        {
            return $"-o {name} belongs to Docker's driver bridge and has no meaning for a meshnet network: leave it out";
        }

        if (Nearest(name) is not { } nearest)
        {
            return $"-o {name} is not an option of meshnet networks: leave it out. The options are {Known}";
        }

        return s_unsupported.FirstOrDefault(unsupported => unsupported.IsCalled(nearest)) is { } other
            ? Unsupported.Refusal(name, other.Reason)
            : $"-o {name} is not an option of meshnet networks: did you mean {nearest}? The options are {Known}";
    }

    private static string Known => string.Join(", ", s_offered.Select(offered => offered.Short));

    /// <summary>The closest name that is in the table, if it is close enough for a typing error.</summary>
    private static string? Nearest(string name) =>
        s_offered.SelectMany(offered => new[] { offered.Short, offered.Long }).Concat(s_unsupported.SelectMany(unsupported => unsupported.Names))
            .Select(known => (Name: known, Edits: Spelling.Distance(name, known)))
            .Where(known => known.Edits <= Math.Max(1, known.Name.Length * 2 / 5))
            .OrderBy(known => known.Edits).Select(known => known.Name).FirstOrDefault();

    private static bool IsMtu(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int mtu) && mtu is >= MtuMin and <= MtuMax;

    /// <summary>Docker's notations of true and false; an option without a value is true.</summary>
    private static bool? Flag(string text) => text.ToUpperInvariant() switch
    {
        "" or "1" or "T" or "TRUE" => true,
        "0" or "F" or "FALSE" => false,
        _ => null,
    };

    /// <param name="Wrong">Returns null for a valid value, else what to give instead.</param>
    private sealed record Offered(string Short, string Long, Func<string, string?> Wrong, string Description)
    {
        public bool IsCalled(string name) => name == Short || name == Long;
    }

    /// <param name="Anyway">The value that asks for what meshnet does anyway; null where there is none.</param>
    private sealed record Unsupported(ImmutableArray<string> Names, bool? Anyway, string Reason)
    {
        public bool IsCalled(string name) => Names.Contains(name);

        public string? Check(string name, string value) =>
            Anyway is { } anyway && Flag(value) == anyway ? null : Refusal($"{name}{(value.Length == 0 ? "" : $"={value}")}", Reason);

        public static string Refusal(string option, string reason) => $"-o {option} is not possible on a meshnet network: {reason}";
    }
}

/// <summary>How DNS answers for a name that several containers of a network share.</summary>
public enum EndpointMode
{
    /// <summary>All addresses, shuffled for each query.</summary>
    All,

    /// <summary>
    /// One address, chosen for each query. If a container has any IPv6 address, even ::1, glibc sorts the addresses of its subnet by closeness to its own, and would
    /// always pick the same one.
    /// </summary>
    One,
}
