using MeshNet.Actors.Driver;
using MeshNet.Hocon;

namespace MeshNet.Hosting.Configuration;

/// <summary>Reads the adapters' sections: <c>driver</c>, <c>overlay</c>, <c>dns</c>, <c>egress</c>, <c>docker-api</c> and <c>management</c>.</summary>
internal static class AdapterSections
{
    private const int TokenLengthMin = 16;

    /// <limit of="Docker API" beyond="the settings are refused">Entries in <c>docker-api.label-prefixes</c></limit>
    private const int LabelPrefixesMax = 64;

    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static DriverSettings ReadDriver(SettingsReader section)
    {
        (TimeSpan retryMin, TimeSpan retryMax) = ReadRetryDelays(section);
        return new()
        {
            ReconcileInterval = section.Duration("reconcile-interval", TimeSpan.FromMilliseconds(100), Hour),
            LinkEventDelay = section.Duration("link-event-delay", TimeSpan.Zero, Minute),
            MissingLinkDelay = section.Duration("missing-link-delay", TimeSpan.Zero, Minute),
            RetryDelayMin = retryMin,
            RetryDelayMax = retryMax,
            NetworkTimeout = section.Duration("network-timeout", TimeSpan.Zero, Minute),
            StartTimeout = section.Duration("start-timeout", TimeSpan.Zero, Minute),
            IsPolicyDryRun = section.Choice("policy", ("enforce", false), ("dry-run", true)),
            HasFastPath = section.Choice("fast-path", ("auto", true), ("off", false)),
        };
    }

    /// <summary>Null for automatic; else enough for containers to get IPv4's minimum of 576 on an encrypted network over IPv6.</summary>
    public static int? ReadUnderlayMtu(SettingsReader section) =>
        section.Number("underlay-mtu", 0, ushort.MaxValue) switch
        {
            0 => null,
            >= 750 and var mtu => mtu,
            _ => throw section.Refuse("underlay-mtu", $"0 or 750 to {ushort.MaxValue}"),
        };

    public static TunnelSettings ReadTunnel(SettingsReader section, int gossipPort, int vxlanPort)
    {
        int port = section.Port("wireguard-port");
        return port == gossipPort || port == vxlanPort
            ? throw section.RefuseBeside("wireguard-port", "different from", port == gossipPort ? "gossip-port" : "vxlan-port")
            : new(port, section.Choice("wireguard", ("kernel", false), ("go", true)), section.Port("client-port"));
    }

    public static NatSettings ReadNat(SettingsReader section) => new(section.Flag("relay"), section.Flag("hole-punching"));

    public static DnsSettings ReadDns(SettingsReader section)
    {
        DnsSettings settings = new(
            section.Resolvers("upstreams"),
            section.Duration("alive-interval", Shortest, Minute),
            section.Duration("fail-open", Shortest, Hour),
            section.Duration("ttl", TimeSpan.Zero, Hour),
            section.Port("host-port"));
        return settings.FailOpen >= settings.AliveInterval * 2
            ? settings
            : throw section.RefuseBeside("fail-open", "at least twice", "alive-interval");
    }

    public static GatewayBridgeSettings ReadGatewayBridge(SettingsReader section, Block automaticPool)
    {
        (TimeSpan retryMin, TimeSpan retryMax) = ReadRetryDelays(section);
        return new(
            section.Choice("gateway", ("docker", GatewayKind.Docker), ("meshnet", GatewayKind.MeshNet)),
            new()
            {
                EngineSubnet = ReadBridgeSubnet(section, "docker-gwbridge-subnet", automaticPool),
                EngineIpv6Subnet = section.Ipv6Subnet("docker-gwbridge-ipv6-subnet"),
                OwnSubnet = ReadBridgeSubnet(section, "meshnet-gwbridge-subnet", automaticPool),
                OwnIpv6Subnet = ReadOwnIpv6Subnet(section),
                ReconcileInterval = section.Duration("reconcile-interval", TimeSpan.FromMilliseconds(100), Hour),
                Linger = section.Duration("linger", TimeSpan.Zero, Hour),
                RetryDelayMin = retryMin,
                RetryDelayMax = retryMax,
                AutomaticPool = automaticPool,
            });
    }

    public static ManagementSettings ReadManagement(SettingsReader section, int gossipPort)
    {
        bool isReadOnly = section.Flag("read-only");
        string token = section.Secret("token");
        if (token.Length is > 0 and < TokenLengthMin)
        {
            // The token itself stays out of the message, which goes to a log.
            throw new HoconException(section.OriginOf("token"), $"meshnet.management.token has {token.Length} characters; it must have at least {TokenLengthMin}");
        }

        if (!isReadOnly && token.Length == 0)
        {
            throw section.Refuse("read-only", "true as long as there is no meshnet.management.token");
        }

        IPAddress host = section.Address("host") ?? throw section.Refuse("host", "an IPv4 or IPv6 address");
        int port = section.Port("port");
        if (port == gossipPort)
        {
            throw section.RefuseBeside("port", "different from", "gossip-port");
        }

        return new(new IPEndPoint(host, port), isReadOnly, token.Length > 0 ? token : null)
        {
            BasePath = ReadBasePath(section),
            Certificate = ReadCertificate(section),
            RequestsPerSecond = section.Number("requests-per-second", 1, 1_000_000),
            StreamsMax = section.Number("streams-max", 1, 10_000),
        };
    }

    public static DockerApiSettings ReadDockerApi(SettingsReader root)
    {
        SettingsReader section = root.Section("docker-api");
        string socket = section.Text("socket").Length == 0 ? Path.Combine(root.AbsolutePath("run-dir"), "docker-api", "docker.sock") : section.AbsolutePath("socket");
        if (Path.EndsInDirectorySeparator(socket))
        {
            throw section.Refuse("socket", "the path of a socket, not of its directory");
        }

        // Whoever mounts the directory would get the other socket too.
        string?[] shared = [Path.GetDirectoryName(root.Text("docker-socket")), Path.GetDirectoryName(root.Text("plugin-socket")), root.Text("run-dir").TrimEnd('/'), "/run"];
        if (shared.Contains(Path.GetDirectoryName(socket)))
        {
            throw section.Refuse("socket", "in a directory of its own, which containers can mount without getting other sockets");
        }

        ImmutableArray<string> prefixes = [.. section.Texts("label-prefixes")];
        return prefixes.Length <= LabelPrefixesMax && prefixes.All(prefix => prefix.Length > 0 && !prefix.Contains('*', StringComparison.Ordinal))
            ? new(socket, prefixes)
            : throw section.Refuse("label-prefixes", $"a list of at most {LabelPrefixesMax} beginnings of label keys, such as \"traefik.\", none empty or with a *");
    }

    private static string ReadBasePath(SettingsReader section)
    {
        string[] steps = section.Text("base-path").Split('/', StringSplitOptions.RemoveEmptyEntries);
        return steps.All(step => step.All(character => char.IsAsciiLetterOrDigit(character) || "-._~".Contains(character, StringComparison.Ordinal)))
            ? string.Concat(steps.Select(step => "/" + step))
            : throw section.Refuse("base-path", "letters, digits, and - . _ ~ between slashes, or nothing");
    }

    private static CertificateFiles? ReadCertificate(SettingsReader section) => (section.Text("certificate"), section.Text("key")) switch
    {
        ("", "") => null,
        (_, "") => throw section.Refuse("certificate", "given together with meshnet.management.key"),
        ("", _) => throw section.Refuse("key", "given together with meshnet.management.certificate"),
        _ => new(section.AbsolutePath("certificate"), section.AbsolutePath("key")),
    };

    /// <summary>The bridge's IPv6 addresses use the offsets of its IPv4 addresses, up to 2^24 for a /8.</summary>
    private static Ipv6Subnet? ReadOwnIpv6Subnet(SettingsReader section)
    {
        const string Key = "meshnet-gwbridge-ipv6-subnet";
        Ipv6Subnet? subnet = section.Ipv6Subnet(Key);
        return subnet is { PrefixLength: > 104 } ? throw section.Refuse(Key, $"a /104 or larger, not {subnet}") : subnet;
    }

    private static Block? ReadBridgeSubnet(SettingsReader section, string key, Block automaticPool)
    {
        Block? subnet = section.Subnet(key, 8, 28);
        return subnet is { } given && given.Overlaps(automaticPool)
            ? throw section.RefuseBeside(key, "a subnet outside", "address-space.automatic-pool")
            : subnet;
    }

    private static (TimeSpan Min, TimeSpan Max) ReadRetryDelays(SettingsReader section)
    {
        TimeSpan min = section.Duration("retry-delay-min", Millisecond, Minute);
        TimeSpan max = section.Duration("retry-delay-max", Millisecond, Hour);
        return max >= min ? (min, max) : throw section.RefuseBeside("retry-delay-max", "at least", "retry-delay-min");
    }
}
