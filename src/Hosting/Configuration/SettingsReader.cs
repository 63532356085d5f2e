using MeshNet.Hocon;

namespace MeshNet.Hosting.Configuration;

/// <summary>
/// Reads typed values below one path, within ranges, and keeps track of which keys were read. A value that is not allowed
/// throws <see cref="HoconException"/> with its location, key and value, and what is allowed.
/// </summary>
internal sealed class SettingsReader
{
    private const int DnsPort = 53;

    private readonly HoconConfig _config;
    private readonly string _prefix;
    private readonly SortedSet<string> _read;
    private readonly SortedSet<string> _secret;

    public SettingsReader(HoconConfig config, string root)
        : this(config, Prefix(config, root), new SortedSet<string>(StringComparer.Ordinal), new SortedSet<string>(StringComparer.Ordinal))
    {
    }

    private SettingsReader(HoconConfig config, string prefix, SortedSet<string> read, SortedSet<string> secret) =>
        (_config, _prefix, _read, _secret) = (config, prefix, read, secret);

    /// <summary>The full paths of all keys that were read, by this reader and those of its sections.</summary>
    public IReadOnlyCollection<string> ReadPaths => _read;

    /// <summary>The paths whose values must never be displayed.</summary>
    public IReadOnlySet<string> SecretPaths => _secret;

    public SettingsReader Section(string name) => new(_config, Prefix(_config, _prefix + name), _read, _secret);

    /// <summary>HOCON would keep any quotes but straight double ones as part of the value. The error omits the value, which may be a secret.</summary>
    public string Text(string key) => _config.GetString(Path(key))! is var text && text is not ['\'' or '“' or '”' or '„' or '‘' or '’' or '«', ..]
        ? text
        : throw new HoconException(OriginOf(key), $"{_prefix}{key} begins with the quotation mark {text[0]}, which would become part of the value: use straight double quotes");

    /// <summary>Reads a string that must never be displayed.</summary>
    public string Secret(string key)
    {
        _secret.Add(_prefix + key);
        return Text(key);
    }

    /// <summary>Null when the value is empty. The error omits the value.</summary>
    public Uri? SecretUrl(string key) => Secret(key) switch
    {
        "" => null,
        var text when Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" => url,
        _ => throw new HoconException(
            OriginOf(key), $"{_prefix}{key} must be a URL that begins with https:// or http://, in double quotes"),
    };

    /// <summary>The user has not set it.</summary>
    public bool IsDefault(string key) => SettingsLoader.IsDefault(_config.GetValue(Path(key))!);

    public IEnumerable<string> Texts(string key) => _config.GetStringList(Path(key));

    public bool Flag(string key) => _config.GetBoolean(Path(key));

    public int Number(string key, int min, int max)
    {
        int value = _config.GetInt(Path(key));
        return Text(key) is [.., '.', _, _, _] ? throw Refuse(key, "written without a thousands separator or decimals")
            : value >= min && value <= max ? value
            : throw Refuse(key, $"{min} to {max}");
    }

    public int Port(string key) => Number(key, 1, ushort.MaxValue);

    public TimeSpan Duration(string key, TimeSpan min, TimeSpan max)
    {
        TimeSpan value = _config.GetTimeSpan(Path(key), allowInfinite: false);
        if (value != TimeSpan.Zero && !Durations.HasUnit(Text(key)))
        {
            throw Refuse(key, "given with its unit, such as 500ms, 2s or 1h");
        }

        return value >= min && value <= max
            ? value
            : throw Refuse(key, $"{Durations.Format(min)} to {Durations.Format(max)}");
    }

    /// <summary>A path that does not depend on where the daemon was started.</summary>
    public string AbsolutePath(string key) =>
        Text(key) is { Length: > 1 } path && path[0] == '/' ? path : throw Refuse(key, "an absolute path");

    /// <summary>Null when the value is empty.</summary>
    public IPAddress? Address(string key) => Text(key) switch
    {
        "" => null,
        var text => AddressText.Address(text) ?? throw Refuse(key, $"an IPv4 or IPv6 address, or nothing{AddressText.Hint(text)}"),
    };

    /// <summary>Null when the value is empty.</summary>
    public Block? Subnet(string key, int prefixMin, int prefixMax) => Text(key) switch
    {
        "" => null,
        var text when Block.TryParse(text, out Block block) && block.PrefixLength >= prefixMin && block.PrefixLength <= prefixMax => block,
        var text => throw Refuse(key, $"an IPv4 subnet from /{prefixMin} to /{prefixMax} without host bits, such as 10.0.0.0/8{AddressText.Hint(text)}"),
    };

    /// <summary>Null for an empty text.</summary>
    public Ipv6Subnet? Ipv6Subnet(string key) => Text(key) switch
    {
        "" => null,
        var text when Messages.Ipv6Subnet.TryParse(text, out Ipv6Subnet subnet) => subnet,
        _ => throw Refuse(key, "an IPv6 subnet without host bits, such as fd12:3456:789a:1::/64"),
    };

    public T Choice<T>(string key, params ReadOnlySpan<(string Name, T Value)> choices)
    {
        string text = Text(key);
        foreach ((string name, T? value) in choices)
        {
            if (text.Trim().Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return value;
            }
        }

        throw Refuse(key, string.Join(" or ", choices.ToArray().Select(choice => choice.Name)));
    }

    /// <summary>Reads addresses with an optional port, which defaults to 53.</summary>
    public IReadOnlyList<IPEndPoint> Resolvers(string key) =>
    [
        .. _config.GetStringList(Path(key)).Select(text => AddressText.EndPoint(text) is { } endPoint
            ? new IPEndPoint(endPoint.Address, endPoint.Port == 0 ? DnsPort : endPoint.Port)
            : throw Refuse(key, $"a list of addresses, with or without port, which '{text}' is not{AddressText.Hint(text)}")),
    ];

    /// <summary>The error for a value that is not allowed.</summary>
    /// <param name="key">The offending key.</param>
    /// <param name="allowed">The allowed values, in words.</param>
    public HoconException Refuse(string key, string allowed)
    {
        string path = _prefix + key;
        HoconValue value = _config.GetValue(path)!;
        return new(value.Origin, $"{path} is {(value is HoconScalar scalar ? $"'{scalar.Text}'" : value)}; it must be {allowed}");
    }

    /// <summary>The error for two conflicting values; its location is that of the one that the user set.</summary>
    /// <param name="key">The offending key.</param>
    /// <param name="relation">The required relation to the other key, such as "less than".</param>
    /// <param name="other">The other key: relative to this section, or prefixed with its own section.</param>
    public HoconException RefuseBeside(string key, string relation, string other)
    {
        string path = _prefix + key;
        HoconValue value = _config.GetValue(path)!;
        HoconValue beside = (_config.GetValue(_prefix + other) ?? _config.GetValue($"{SettingsLoader.Root}.{other}"))!;
        return new(
            (SettingsLoader.IsDefault(value) ? beside : value).Origin,
            $"{path} is '{_config.GetString(path)}'; it must be {relation} {other}, which is {((HoconScalar)beside).Text}");
    }

    /// <summary>Where the value of a key was written.</summary>
    public HoconOrigin OriginOf(string key) => _config.GetValue(_prefix + key)!.Origin;

    /// <summary>What the keys of a section begin with.</summary>
    private static string Prefix(HoconConfig config, string section) => config.GetValue(section) is { } value and not HoconObject
        ? throw new HoconException(value.Origin, $"{section} is {value}; it must be a section: {section} {{ … }}")
        : section + ".";

    private string Path(string key)
    {
        string path = _prefix + key;
        _read.Add(path);
        return _config.GetValue(path) is null
            ? throw new HoconException($"reference.conf does not define {path}")
            : path;
    }
}
