using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Networks;

/// <summary>Validates the driver options of a new network. Docker accepts any, so unknown names are refused here, with advice for those of other drivers.</summary>
public static class DriverOptionRules
{
    private const string BridgePrefix = DriverOption.BridgePrefix;
    private const string OwnNetwork = "Leave out -o spoofing, and give the containers that need it another network";

    private static readonly ImmutableArray<Unsupported> s_unsupported =
    [
        new(
            ["ip_masquerade", BridgePrefix + "enable_ip_masquerade"],
            "true",
            "egress is always masqueraded: use -o egress=none to forbid it, which keeps published ports"),
        new(["enable_ipv6"], "false", "use --ipv6 instead"),
        new(["host_binding_ipv4", BridgePrefix + "host_binding_ipv4"], "0.0.0.0", "publish on one address of the host with -p ADDRESS:PORT:PORT instead"),
        new(
            ["vni", "vxlanid_list", "com.docker.network.driver.overlay.vxlanid_list"],
            null,
            "meshnet assigns VNIs itself, so that no VXLAN network number is used twice: leave it out"),
        new(
            [BridgePrefix + "gateway_mode_ipv4", BridgePrefix + "gateway_mode_ipv6"],
            "nat",
            "leave it out, and add -o egress=none to keep containers in, or run 'meshnet network expose' to reach them "
                + "from a host. Only if other machines must reach their addresses, use -o mode=routed"),
        new(
            [BridgePrefix + "inhibit_ipv4"],
            "false",
            "it belongs to Docker's driver bridge: use -o egress=none to keep containers from the host and beyond"),
        new(["internal", "com.docker.network.internal"], null, "use --internal, or -o egress=none to publish ports"),
        new(["allow", "meshnet.allow"], null, "use -o icc=false, and give the containers the label meshnet.allow"),
        new(
            ["com.docker.network.host_ipv4", "com.docker.network.host_ipv6"],
            null,
            "add a SNAT rule on the host instead"),
        new(["parent"], null, "it belongs to the drivers macvlan and ipvlan, which can be used with --ipam-driver meshnet as well"),
        new(["macvlan_mode"], null, "it belongs to the driver macvlan, which can be used with --ipam-driver meshnet as well"),
        new(["ipvlan_mode"], null, "it belongs to the driver ipvlan, which can be used with --ipam-driver meshnet as well"),
        new(
            ["container_iface_prefix", "com.docker.network.container_iface_prefix"], "eth", "interfaces are called eth0 and so on: leave it out"),
        new(["meshnet.network"], null, "it is not an option for users: leave it out"),
    ];

    /// <summary>The options of Docker's bridge that are accepted without effect, because that opens nothing.</summary>
    public static IEnumerable<string> Ignored(ImmutableSortedDictionary<string, string> options, bool isInternal) =>
        options.Keys.Where(name => name switch
        {
            BridgePrefix + "name" or BridgePrefix + "default_bridge" => true,
            BridgePrefix + "trusted_host_interfaces" or "com.docker.network.enable_ipv6" => true,
            BridgePrefix + "enable_ip_masquerade" or BridgePrefix + "host_binding_ipv4" => isInternal,
            BridgePrefix + "gateway_mode_ipv4" or BridgePrefix + "gateway_mode_ipv6" => isInternal,
            BridgePrefix + "inhibit_ipv4" => isInternal,
            _ => false,
        });

    /// <summary>Why a network cannot be made with these options, as a sentence that says what to do; null when it can.</summary>
    /// <param name="isInternal">The network has no egress.</param>
    public static string? Check(ImmutableSortedDictionary<string, string> options, bool isInternal = false)
    {
        foreach ((string name, string value) in options.RemoveRange(Ignored(options, isInternal)))
        {
            string? refusal = DriverOption.Find(name) is { } known ? Check(known, name, value, options)
                : s_unsupported.FirstOrDefault(unsupported => unsupported.IsCalled(name)) is { } other ? other.Check(name, value)
                : Unknown(name);
            if (refusal is not null)
            {
                return refusal;
            }
        }

        if (isInternal && options.Keys.FirstOrDefault(key => DriverOption.Find(key)?.NeedsGateway == true) is { } idle)
        {
            return $"-o {idle} is not possible with --internal: an internal network has no way to the outside. "
                + $"Leave out -o {idle}. If its containers need published ports or some destinations, "
                + "use an egress list instead of --internal";
        }

        return DriverOptions.Of(options) switch
        {
            { Icc: false, AllowsSpoofing: true } =>
                "-o icc=false is not possible with -o spoofing=allow: a container could bypass the allow rules by spoofing another's address. "
                + OwnNetwork,
            { SingleInterface: true, AllowsSpoofing: true } when !isInternal =>
                "-o single-interface is not possible with -o spoofing=allow: no host answers at the gateway's address "
                + "there. " + OwnNetwork,
            { SingleInterface: true, IsRouted: true } =>
                "-o single-interface is not possible with -o mode=routed: its gateway does no NAT. Use mode=direct, "
                + "or leave out -o mode",
            { IsRouted: true } when isInternal =>
                "-o mode=routed is not possible with --internal: it connects the network to the outside. Leave out -o mode",
            { IsDirect: true, AllowsSpoofing: true } =>
                $"-o mode={DriverOption.Mode.In(options)} is not possible with -o spoofing=allow: without VXLAN, a host accepts packets only from a "
                + "container's own address. Leave out -o mode",
            { IsDirect: true, Encrypted: true } =>
                $"-o mode={DriverOption.Mode.In(options)} is not possible with -o encrypted: its packets are sent unencrypted. Leave out -o mode",
            _ => null,
        };
    }

    private static string? Check(DriverOption known, string name, string value, ImmutableSortedDictionary<string, string> options) =>
        name == known.LongName && options.ContainsKey(known.Name) ? $"-o {known.Name} and -o {known.LongName} are one option: give it once"
        : known.FindError(value) is { } error ? $"-o {name} is not possible, because {error}: give {known.Expected}"
        : known.Read(value) is null ? $"-o {name}={value} is not possible: give {known.Expected}"
        : null;

    private static string Unknown(string name)
    {
        // Leaving out a mistyped enable_icc=false would open the network.
        if (name.EndsWith("icc", StringComparison.Ordinal) || Spelling.Distance(name, DriverOption.Icc.LongName) <= 2)
        {
            return $"-o {name} is not an option of meshnet networks: did you mean icc? The options are {Known}";
        }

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

    private static string Known => string.Join(", ", DriverOption.All.Select(option => option.Name));

    /// <summary>The closest name that is in the table, if it is close enough for a typing error.</summary>
    private static string? Nearest(string name) =>
        DriverOption.All.SelectMany(option => new[] { option.Name, option.LongName }).Concat(s_unsupported.SelectMany(unsupported => unsupported.Names))
            .Select(known => (Name: known, Edits: Spelling.Distance(name, known)))
            .Where(known => known.Edits <= Math.Max(1, known.Name.Length * 2 / 5))
            .OrderBy(known => known.Edits).Select(known => known.Name).FirstOrDefault();

    /// <param name="Anyway">The value that asks for what meshnet does anyway; null where there is none.</param>
    private sealed record Unsupported(ImmutableArray<string> Names, string? Anyway, string Reason)
    {
        public bool IsCalled(string name) => Names.Contains(name);

        public string? Check(string name, string value) =>
            Anyway is not null && (DriverOption.Flag(value) ?? value) == Anyway ? null : Refusal($"{name}{(value.Length == 0 ? "" : $"={value}")}", Reason);

        public static string Refusal(string option, string reason) => $"-o {option} is not possible on a meshnet network: {reason}";
    }
}
