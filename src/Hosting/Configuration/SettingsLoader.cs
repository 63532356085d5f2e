using MeshNet.Hocon;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Logging;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Hosting.Configuration;

/// <summary>
/// Loads the settings: the compiled-in reference.conf, over it the node's file, over that the command line. Throws
/// <see cref="HoconException"/> with file, line and column, key, value and what is allowed.
/// </summary>
public static class SettingsLoader
{
    /// <summary>Read when it is there and no other file is named.</summary>
    public const string DefaultFile = "/etc/meshnet/meshnet.conf";

    internal const string Root = "meshnet";
    private const string Reference = "reference.conf";

    /// <param name="file">The file that <c>--config</c> names, which must exist; null: <see cref="DefaultFile"/> if it does.</param>
    /// <param name="overrides">From the command line; later ones override earlier ones.</param>
    public static MeshNetSettings Load(string? file, params IEnumerable<SettingOverride> overrides) => LoadAll(file, overrides).Settings;

    /// <inheritdoc cref="Load"/>
    public static LoadedSettings LoadAll(string? file, params IEnumerable<SettingOverride> overrides)
    {
        HoconConfig config = LoadReference();
        if (file is not null || File.Exists(DefaultFile))
        {
            config = HoconReader.ParseFile(file ?? DefaultFile, new() { Fallback = config });
        }

        foreach ((string key, string value, string source) in overrides)
        {
            config = HoconReader.FromValue($"{Root}.{key}", value, source).WithFallback(config);
        }

        SettingsReader reader = new(config, Root);
        MeshNetSettings settings = Check(config, reader);
        return new(settings, config.LeafPaths()
            .Where(path => path.StartsWith(Root + ".", StringComparison.Ordinal))
            .ToImmutableSortedDictionary(path => path, path => Written(config.GetValue(path)!, reader.SecretPaths.Contains(path)), StringComparer.Ordinal));
    }

    internal static HoconConfig LoadReference() => HoconReader.FromResource(Reference, typeof(SettingsLoader).Assembly);

    /// <summary>Whether the value still comes from reference.conf.</summary>
    internal static bool IsDefault(HoconValue value) => value.Origin.Source == Reference;

    internal static MeshNetSettings Read(HoconConfig config) => Check(config, new SettingsReader(config, Root));

    private static MeshNetSettings Check(HoconConfig config, SettingsReader reader)
    {
        MeshNetSettings settings = Read(reader);
        UnknownKeys.Refuse(config, Root, reader.ReadPaths);
        return settings;
    }

    private static WrittenSetting Written(HoconValue value, bool isSecret) =>
        new(value is HoconScalar scalar ? scalar.Text : value.ToString()!, IsDefault(value) ? WrittenSetting.Default : value.Origin.ToString(), isSecret);

    internal static MeshNetSettings Read(SettingsReader root)
    {
        SettingsReader gossip = root.Section("gossip");
        SettingsReader driver = root.Section("driver");
        SwimOptions membership = MembershipSection.Read(root.Section("membership"));
        SettingsReader overlay = root.Section("overlay");
        MeshSettings mesh = GossipSection.ReadMesh(gossip, root.Section("address-space")) with
        {
            EncryptsAll = overlay.Choice("encrypted", ("on-request", false), ("always", true)),
        };
        int gossipPort = root.Port("gossip-port");
        int vxlanPort = root.Port("vxlan-port");
        if (vxlanPort == gossipPort)
        {
            throw root.RefuseBeside("vxlan-port", "different from", "gossip-port");
        }

        (IPAddress? advertise, AddressPattern? pattern) = ReadAdvertise(root);
        return new()
        {
            Advertise = advertise,
            AdvertisePattern = pattern,
            Bootstrap = BootstrapSection.Read(root.Section("bootstrap")),
            Name = ReadName(root),
            AdvertiseExternal = ReadExternal(root),
            GossipPort = gossipPort,
            VxlanPort = vxlanPort,
            StateDirectory = root.AbsolutePath("state-dir"),
            RunDirectory = root.AbsolutePath("run-dir"),
            DockerSocket = root.AbsolutePath("docker-socket"),
            PluginSocket = root.AbsolutePath("plugin-socket"),
            LogLevel = root.Choice("log-level", LogLevels.All.AsSpan()),
            LogFormat = root.Choice("log-format", ("text", LogFormat.Text), ("json", LogFormat.Json)),
            UnderlayMtu = AdapterSections.ReadUnderlayMtu(driver),
            DatagramBytesMax = GossipSection.ReadDatagramBytes(gossip, membership.NewsBytesMax),
            Packets = GossipSection.ReadPackets(gossip, new IPEndPoint(ReadListenAddress(root, advertise), gossipPort), membership.MembersMax) with
            {
                IsDualStack = root.Address("listen-address") is null,
            },
            Membership = membership,
            Mesh = mesh,
            Driver = AdapterSections.ReadDriver(driver),
            Tunnel = AdapterSections.ReadTunnel(overlay, gossipPort, vxlanPort),
            Nat = AdapterSections.ReadNat(root.Section("nat")),
            ClearText = ExposureSections.ReadClearText(overlay),
            Ingress = ExposureSections.ReadIngress(root.Section("ingress")),
            Dns = AdapterSections.ReadDns(root.Section("dns")),
            ExitFor = ReadExitFor(root.Section("egress")),
            GatewayBridge = AdapterSections.ReadGatewayBridge(root.Section("egress"), mesh.AutomaticPool),
            Management = AdapterSections.ReadManagement(root.Section("management"), gossipPort),
            DockerApi = AdapterSections.ReadDockerApi(root),
            Webhook = root.SecretUrl("webhook"),
            Admin = root.Section("admin").Flag("enabled"),
        };
    }

    private static (IPAddress? Address, AddressPattern? Pattern) ReadAdvertise(SettingsReader root) => root.Text("advertise").Trim() switch
    {
        "" => (null, null),
        string text when AddressText.Address(text) is { } address => (address, null),
        string text when AddressPattern.Parse(text) is { } pattern => (null, pattern with { Origin = root.OriginOf("advertise").ToString() }),
        string text => throw root.Refuse("advertise", $"an IPv4 or IPv6 address, an interface, a subnet in CIDR notation, or nothing{AddressText.Hint(text)}"),
    };

    private static string? ReadName(SettingsReader root) => root.Text("host-name") switch
    {
        "" => null,
        string name when HostNames.IsValid(name) => name,
        _ => throw root.Refuse("host-name", HostNames.Allowed),
    };

    private static string? ReadExternal(SettingsReader root) => root.Text("advertise-external").Trim() switch
    {
        "" => null,
        string text => ExternalAddress.Parse(text) ?? throw root.Refuse("advertise-external", $"{ExternalAddress.Allowed}{AddressText.Hint(text)}"),
    };

    /// <summary>All addresses of the family in which the node is reached; IPv4 when that is left to the routes.</summary>
    private static IPAddress ReadListenAddress(SettingsReader root, IPAddress? advertise)
    {
        if (root.Address("listen-address") is not { } listen)
        {
            return advertise?.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        }

        return advertise is null || advertise.AddressFamily == listen.AddressFamily
            ? listen
            : throw root.RefuseBeside("listen-address", "an address of the same family as", "advertise");
    }

    private static EgressList ReadExitFor(SettingsReader section) =>
        EgressList.ParseOffer(string.Join(',', section.Texts("exit-for"))) switch
        {
            { Error: { } error } => throw section.Refuse("exit-for", $"a list of destinations, but {error}"),
            EgressList list => list,
        };
}

/// <summary>The settings, and the source text of each by path.</summary>
public sealed record LoadedSettings(MeshNetSettings Settings, ImmutableSortedDictionary<string, WrittenSetting> Texts);

/// <summary>One setting as it was written.</summary>
/// <param name="Value">A text without quotes; a list in HOCON's notation.</param>
/// <param name="From">"default", a file with line and column, or what else set it.</param>
/// <param name="IsSecret">The value must never be displayed.</param>
public sealed record WrittenSetting(string Value, string From, bool IsSecret = false)
{
    public const string Default = "default";

    /// <summary>What may be printed.</summary>
    public string Shown => IsSecret && Value.Length > 0 ? "(hidden)" : Value;
}

/// <summary>One setting from the command line.</summary>
/// <param name="Key">Below <c>meshnet</c>, for example <c>state-dir</c>.</param>
/// <param name="Value">As it would be written in a file, without quotes.</param>
/// <param name="Source">What error messages call it, for example <c>--state-dir</c>.</param>
public sealed record SettingOverride(string Key, string Value, string Source);
