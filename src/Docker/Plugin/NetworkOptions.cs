using System.Text.Json;

namespace MeshNet.Docker.Plugin;

/// <summary>The options of a network in <c>CreateNetwork</c> and <c>GwAllocCheck</c>.</summary>
public sealed record NetworkOptions
{
    private const string GenericKey = "com.docker.network.generic";
    private const string EnableIPv6Key = "com.docker.network.enable_ipv6";
    private const string InternalKey = "com.docker.network.internal";

    /// <summary><c>-o key=value</c>.</summary>
    public required IReadOnlyDictionary<string, string> Generic { get; init; }

    public bool EnableIPv6 { get; init; }

    /// <summary>The network has no egress.</summary>
    public bool Internal { get; init; }

    /// <summary>Parses the options; missing ones get their defaults.</summary>
    /// <exception cref="PluginRequestException">An option has a value of the wrong kind.</exception>
    public static NetworkOptions From(JsonElement options) =>
        OptionReader.Read(options, reader => new NetworkOptions
        {
            Generic = reader.Strings(GenericKey),
            EnableIPv6 = reader.Flag(EnableIPv6Key),
            Internal = reader.Flag(InternalKey),
        });
}
