namespace MeshNet.Messages;

/// <summary>A network's driver options (<c>-o</c>), parsed. Each property has the name of its <see cref="DriverOption"/>.</summary>
/// <param name="Mtu">In bytes; 0: the underlay's minus the encapsulation.</param>
/// <param name="Encrypted">Null: the creating host's default.</param>
public sealed record DriverOptions(int Mtu, bool Multicast, bool AllowsSpoofing, EndpointMode EndpointMode, bool Icc, NetworkMode Mode, bool? Encrypted)
{
    /// <summary>A container's name need be unique only on its host.</summary>
    public bool SharesNames { get; init; }

    /// <summary>A container has no interface on a gateway bridge, and sends everything to the network's gateway.</summary>
    public bool SingleInterface { get; init; }

    /// <summary>A name that the client's host has leads to that host's containers.</summary>
    public bool OwnHostFirst { get; init; }

    /// <summary>Routed networks skip VXLAN too.</summary>
    public bool IsDirect => Mode != NetworkMode.Vxlan;

    public bool IsRouted => Mode == NetworkMode.Routed;

    /// <summary>Parses stored options. Unknown names and values are ignored, as hosts of other versions ignore them.</summary>
    public static DriverOptions Of(ImmutableSortedDictionary<string, string> options) => new(
        int.Parse(DriverOption.Mtu.In(options) ?? "0", CultureInfo.InvariantCulture),
        DriverOption.Multicast.In(options) == "true",
        DriverOption.Spoofing.In(options) == "allow",
        DriverOption.EndpointMode.In(options) == "one" ? EndpointMode.One : EndpointMode.All,
        DriverOption.Icc.In(options) != "false",
        DriverOption.Mode.In(options) switch { "direct" => NetworkMode.Direct, "routed" => NetworkMode.Routed, _ => NetworkMode.Vxlan },
        DriverOption.Encrypted.In(options) is { } encrypted ? encrypted == "true" : null)
    {
        SharesNames = DriverOption.Names.In(options) == "shared",
        SingleInterface = DriverOption.SingleInterface.In(options) == "true",
        OwnHostFirst = DriverOption.OwnHostFirst.In(options) == "true",
    };
}

/// <summary>One driver option, under its short name and under Docker's or its long one.</summary>
/// <param name="Read">The canonical form of a value; null if it is invalid.</param>
/// <param name="Expected">What to give instead of an invalid value.</param>
/// <param name="Description">For the reference page.</param>
public sealed record DriverOption(string Name, string LongName, Func<string, string?> Read, string Expected, string Description)
{
    public const string BridgePrefix = "com.docker.network.bridge.";

    private const int MtuMin = 576;
    private const int MtuMax = 65485;

    public static readonly DriverOption Mtu = new(
        "mtu", "com.docker.network.driver.mtu",
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int mtu) && mtu is >= MtuMin and <= MtuMax ? text : null,
        $"a number of bytes from {MtuMin} to {MtuMax}",
        $"The containers' MTU, also outbound, {MtuMin} to {MtuMax}. The default and upper limit is what the underlay carries.");

    public static readonly DriverOption Multicast = new(
        "multicast", "meshnet.multicast", Flag, "true or false", "`true` carries broadcast and multicast across hosts. Default: `false`.");

    public static readonly DriverOption Spoofing = new(
        "spoofing", "meshnet.spoofing", OneOf("allow", "deny"), "allow or deny",
        "`allow` lets containers use addresses that are not their own, for routers and floating IPs, and floods broadcast to every host. Default: `deny`.");

    public static readonly DriverOption EndpointMode = new(
        "endpoint-mode", "meshnet.endpoint-mode", OneOf("dnsrr", "one"),
        "dnsrr or one; for a virtual IP, use the label meshnet.vip or --aux-address NAME=ADDRESS",
        "A service name resolves to all its containers (`dnsrr`, the default), or to one at random (`one`).");

    public static readonly DriverOption Icc = new(
        "icc", BridgePrefix + "enable_icc", text => text.Length == 0 ? null : Flag(text), "true or false",
        "`false` denies all traffic between containers that no `meshnet.allow` label permits. Default: `true`.");

    public static readonly DriverOption Mode = new(
        "mode", "meshnet.mode", OneOf("vxlan", "direct", "routed"), "vxlan, direct or routed",
        "`vxlan` is the default. `direct` skips VXLAN between hosts on one segment. `routed` also lets hosts and outside machines reach containers by address. "
        + "Neither `direct` nor `routed` can be encrypted.");

    public static readonly DriverOption Encrypted = new(
        "encrypted", "meshnet.encrypted", Flag, "true or false", "`true` sends traffic between hosts through WireGuard. Default: the setting `overlay.encrypted`.");

    public static readonly DriverOption Names = new(
        "names", "meshnet.names", OneOf("unique", "shared"), "unique or shared",
        "`shared` lets containers on different hosts have the same name. With `unique`, the default, only names that Docker or Compose generates may repeat.");

    public static readonly DriverOption Egress = new(
        "egress",
        EgressList.Label,
        text => EgressList.Parse(text).Error is null ? text : null,
        EgressList.Expected,
        "Where containers may connect outside their networks: `none`, or a list such as "
            + "`internet tcp/443, 192.168.1.0/24@home`. Default: anywhere.")
    {
        FindError = text => EgressList.Parse(text).Error,
        NeedsGateway = true,
    };

    public static readonly DriverOption SingleInterface = new(
        "single-interface",
        "meshnet.single-interface",
        Flag,
        "true or false",
        "`true` gives containers only `eth0`, as on Docker's bridge. With `false`, the default, outbound traffic and "
            + "ports use `eth1`.");

    public static readonly DriverOption OwnHostFirst = new(
        "own-host-first",
        "meshnet.own-host-first",
        Flag,
        "true or false",
        "`true` keeps a client with its own host's containers of a name, if that host has any. The import of a "
            + "bridge sets it. Default: `false`.");

    public static readonly ImmutableArray<DriverOption> All =
        [Mtu, Multicast, Spoofing, EndpointMode, Icc, Mode, Encrypted, Names, Egress, SingleInterface, OwnHostFirst];

    /// <summary>Names the invalid part of a value that has several.</summary>
    public Func<string, string?> FindError { get; private init; } = _ => null;

    /// <summary>The option is about traffic to the outside, which an internal network does not have.</summary>
    public bool NeedsGateway { get; private init; }

    public static DriverOption? Find(string name) => All.FirstOrDefault(option => name == option.Name || name == option.LongName);

    /// <summary>Rewrites values such as <c>yes</c> and <c>Direct</c> before they are stored, because hosts of earlier versions would ignore them.</summary>
    public static ImmutableSortedDictionary<string, string> Normalize(ImmutableSortedDictionary<string, string> options) => options.SetItems(
        from entry in options
        let option = Find(entry.Key)
        where option is not null && option.Read(entry.Value) is null
        let typed = entry.Value.Trim().Trim('"', '\'').ToLowerInvariant()
        let value = option.Read(typed switch { "yes" or "on" => "true", "no" or "off" => "false", _ => typed })
        where value is not null && typed.Length > 0
        select KeyValuePair.Create(entry.Key, value));

    /// <summary>Docker's notations of true and false; an option without a value is true.</summary>
    public static string? Flag(string text) => text.ToUpperInvariant() switch
    {
        "" or "1" or "T" or "TRUE" => "true",
        "0" or "F" or "FALSE" => "false",
        _ => null,
    };

    /// <summary>This option's canonical value; null if it is missing or invalid.</summary>
    public string? In(ImmutableSortedDictionary<string, string> options) =>
        options.TryGetValue(Name, out string? text) || options.TryGetValue(LongName, out text) ? Read(text) : null;

    private static Func<string, string?> OneOf(params string[] values) => text => values.Contains(text) ? text : null;
}

public enum NetworkMode
{
    Vxlan,

    /// <summary>Packets between hosts on one segment travel without VXLAN.</summary>
    Direct,

    /// <summary>As <see cref="Direct"/>, and hosts and outside machines reach the containers by routes.</summary>
    Routed,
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
