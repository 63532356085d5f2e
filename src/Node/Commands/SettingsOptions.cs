using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Node.Commands;

/// <summary>The options of commands that read this host's settings instead of querying the daemon.</summary>
public sealed class SettingsOptions
{
    private static readonly (string Option, string Key, string Description)[] Overrides =
    [
        ("--state-dir", "state-dir", "Directory for persistent state"),
        ("--run-dir", "run-dir", "Directory for sockets and network namespaces"),
        ("--docker-socket", "docker-socket", "Docker's socket"),
        ("--plugin-socket", "plugin-socket", "The plugin's socket, where Docker looks for it"),
        ("--gossip-port", "gossip-port", "UDP and TCP port for gossip between the hosts"),
        ("--vxlan-port", "vxlan-port", "UDP port for VXLAN"),
        ("--log-level", "log-level", "debug, info, warning or error"),
        ("--log-format", "log-format", "text, or json: one object for each line"),
    ];

    private readonly Option<string?> _config = new("--config") { Description = $"Settings file in HOCON; default: {SettingsLoader.DefaultFile}, if it exists" };
    private readonly List<(Option<string?> Option, string Key)> _overrides = [];

    public static SettingsOptions AddTo(Command command)
    {
        SettingsOptions options = new();
        command.Add(options._config);
        foreach ((string name, string key, string description) in Overrides)
        {
            Option<string?> option = new(name) { Description = description };
            command.Add(option);
            options._overrides.Add((option, key));
        }

        return options;
    }

    /// <summary>The name of one of these options that was given; null if none was.</summary>
    public string? Given(ParseResult parsed) =>
        _overrides.Select(pair => pair.Option).Prepend(_config).FirstOrDefault(option => parsed.GetValue(option) is not null)?.Name;

    /// <summary>These options as they were given, for another command.</summary>
    public string[] Arguments(ParseResult parsed) =>
        [.. _overrides.Select(pair => pair.Option).Prepend(_config).SelectMany(option => parsed.GetValue(option) is { } value ? [option.Name, value] : Array.Empty<string>())];

    /// <exception cref="CliException">A setting is invalid.</exception>
    public MeshNetSettings Load(ParseResult parsed) => LoadOrExplain(parsed).Settings;

    /// <summary>The settings, and a function that reloads them.</summary>
    /// <exception cref="CliException">A setting is invalid.</exception>
    public (LoadedSettings Now, Func<LoadedSettings> Again) LoadForDaemon(ParseResult parsed) => (LoadOrExplain(parsed), () => LoadAll(parsed));

    private LoadedSettings LoadOrExplain(ParseResult parsed)
    {
        try
        {
            return LoadAll(parsed);
        }
        catch (HoconException error)
        {
            throw new CliException(error.Message);
        }
    }

    private LoadedSettings LoadAll(ParseResult parsed) => SettingsLoader.LoadAll(parsed.GetValue(_config), _overrides
        .Where(pair => parsed.GetValue(pair.Option) is not null)
        .Select(pair => new SettingOverride(pair.Key, parsed.GetValue(pair.Option)!, pair.Option.Name)));
}
