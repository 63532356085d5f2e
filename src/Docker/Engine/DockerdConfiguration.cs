using System.Text.Json;

namespace MeshNet.Docker.Engine;

/// <summary>The options of dockerd that its API does not report, or not yet, from its command line and its configuration file.</summary>
public sealed class DockerdConfiguration(string[] arguments, string configuration)
{
    public const string PidFile = "/var/run/docker.pid";
    public const string ConfigFile = "/etc/docker/daemon.json";
    public const string BindingOption = DriverOption.BridgePrefix + "host_binding_ipv4";

    /// <summary>The IPv4 entries of <c>default-address-pools</c>. The flag's name is in the singular.</summary>
    public ImmutableArray<AddressPool> AddressPools =>
        [.. ValuesOf(arguments, "--default-address-pool").Concat(Configured("default-address-pools")).Select(ReadPool).OfType<AddressPool>()];

    /// <summary>The <c>host_binding_ipv4</c> of new bridges; null if their ports open at all addresses.</summary>
    public IPAddress? DefaultBinding
    {
        get
        {
            const string Flag = $"bridge={BindingOption}=";
            IEnumerable<string> given = ValuesOf(arguments, "--default-network-opt")
                .Where(option => option.StartsWith(Flag, StringComparison.Ordinal))
                .Select(option => option[Flag.Length..])
                .Concat(Configured("default-network-opts", "bridge", BindingOption));
            IPAddress? address = AddressText.Address(given.LastOrDefault("").Trim('"'));
            return IPAddress.Any.Equals(address) ? null : address;
        }
    }

    /// <returns>Null if no dockerd runs under that pid file.</returns>
    public static DockerdConfiguration? Find() => ArgumentsOf(PidFile).Length > 1 ? Read(PidFile, ConfigFile) : null;

    /// <param name="configFile">Read unless the command line names another.</param>
    public static DockerdConfiguration Read(string pidFile, string configFile)
    {
        string[] arguments = ArgumentsOf(pidFile);
        return new(arguments, TextOf(ValuesOf(arguments, "--config-file").LastOrDefault(configFile)));
    }

    /// <summary>Like Go's strconv.ParseBool, with which Docker reads flags and network options.</summary>
    public static bool IsFalse(string value) => value is "0" or "f" or "F" or "false" or "FALSE" or "False";

    /// <summary>The values of an option that takes a list.</summary>
    public IEnumerable<string> List(string option) => ValuesOf(arguments, $"--{option}").Concat(Configured(option));

    /// <summary>The value of a switch that is on by default.</summary>
    public bool IsOn(string option) => !List(option).Any(IsFalse);

    /// <param name="text">Such as <c>base=10.200.0.0/16,size=24</c>.</param>
    private static AddressPool? ReadPool(string text)
    {
        return Block.TryParse(AddressText.Subnet(Field("base=")), out Block whole) && int.TryParse(Field("size="), CultureInfo.InvariantCulture, out int size)
            ? new(whole, size)
            : null;

        string Field(string prefix) => text.Split(',').LastOrDefault(field => field.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))?[prefix.Length..] ?? "";
    }

    private static string AsFlagValue(JsonElement item) =>
        item.ValueKind == JsonValueKind.Object ? string.Join(',', item.EnumerateObject().Select(field => $"{field.Name}={field.Value}")) : item.GetString() ?? "";

    private static string[] ArgumentsOf(string pidFile) =>
        int.TryParse(TextOf(pidFile), CultureInfo.InvariantCulture, out int process) ? TextOf($"/proc/{process}/cmdline").Split('\0') : [];

    private static IEnumerable<string> ValuesOf(string[] arguments, string option) => arguments
        .Select((argument, index) => argument == option ? arguments.ElementAtOrDefault(index + 1)
            : argument.StartsWith($"{option}=", StringComparison.Ordinal) ? argument[(option.Length + 1)..]
            : null)
        .OfType<string>();

    /// <param name="inner">The keys that lead to a value in nested objects.</param>
    private string[] Configured(string option, params string[] inner)
    {
        if (!configuration.Contains($"\"{option}\"", StringComparison.Ordinal))
        {
            return [];
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(configuration);
            JsonElement value = document.RootElement;
            foreach (string key in inner.Prepend(option))
            {
                if (!value.TryGetProperty(key, out value))
                {
                    return [];
                }
            }

            return value.ValueKind == JsonValueKind.Array
                ? [.. value.EnumerateArray().Select(AsFlagValue)]
                : [value.GetRawText()];
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or ArgumentException)
        {
            // dockerd does not start with such a file, so it is not the one in force.
            return [];
        }
    }

    private static string TextOf(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // dockerd has just exited, or the file belongs to an engine that this daemon cannot see.
            return "";
        }
    }
}
