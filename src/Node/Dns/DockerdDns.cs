using System.Text.Json;

namespace MeshNet.Node.Dns;

/// <summary>The DNS servers that dockerd gives to containers without <c>--dns</c>. Its API does not report them.</summary>
internal static class DockerdDns
{
    /// <summary>From dockerd's command line or its configuration file; empty if neither names any.</summary>
    public static ImmutableArray<IPAddress> Read(NameServerSettings settings)
    {
        string[] arguments = int.TryParse(TextOf(settings.DockerdPidFile), CultureInfo.InvariantCulture, out int process)
            ? TextOf($"/proc/{process}/cmdline").Split('\0')
            : [];
        return Parse(arguments, TextOf(ValuesOf(arguments, "--config-file").LastOrDefault(settings.DockerdConfigFile)));
    }

    internal static ImmutableArray<IPAddress> Parse(string[] arguments, string configuration) =>
    [
        .. ValuesOf(arguments, "--dns").Concat(Configured(configuration)).SelectMany(text => text.Split(','))
            .Select(text => IPAddress.TryParse(text, out IPAddress? address) ? address : null).OfType<IPAddress>(),
    ];

    private static IEnumerable<string> ValuesOf(string[] arguments, string option) => arguments
        .Select((argument, index) => argument == option ? arguments.ElementAtOrDefault(index + 1)
            : argument.StartsWith($"{option}=", StringComparison.Ordinal) ? argument[(option.Length + 1)..]
            : null)
        .OfType<string>();

    private static string[] Configured(string configuration)
    {
        if (!configuration.Contains("\"dns\"", StringComparison.Ordinal))
        {
            return [];
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(configuration);
            return document.RootElement.TryGetProperty("dns", out JsonElement servers) ? [.. servers.EnumerateArray().Select(server => server.GetString() ?? "")] : [];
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
