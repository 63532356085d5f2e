using System.Text.Json;
using System.Text.Json.Serialization;

namespace MeshNet.Linux.Containers;

/// <summary>
/// The OCI configuration from which containerd runs a container. Unlike Docker's API, it can be read while the
/// container starts, and while dockerd does.
/// </summary>
public sealed partial record RuntimeSpec(string? OciVersion, RuntimeSpec.HookLists? Hooks, RuntimeSpec.Kernel? Linux)
{
    private const int AncestorsMax = 16;

    private static readonly RuntimeSpec s_none = new(null, null, null);

    /// <summary>
    /// Before version 26, Docker's prestart hook turns IPv6 off, and then on for its own dual-stack interfaces. Only a
    /// privileged container could have done that itself, so only there is the version guessed: 26 brought OCI 1.2.
    /// </summary>
    public bool MayEngineDisableIpv6 =>
        Hooks?.Prestart?.Any(hook => hook?.Args is ["libnetwork-setkey", ..]) == true
        && (Linux?.ReadonlyPaths?.Contains("/proc/sys") == true || OciVersion is ['1', '.', '0' or '1', '.', ..]);

    /// <returns>An empty configuration for a process that containerd does not run, as with Podman.</returns>
    /// <exception cref="IOException">The process is gone, or the file is damaged.</exception>
    public static RuntimeSpec Of(int processId)
    {
        try
        {
            return Read(processId);
        }
        catch (IOException) when (Directory.Exists($"/proc/{processId}"))
        {
            // runc exits during the start, and the shim becomes the parent.
            return Read(processId);
        }
    }

    /// <summary>Whether <c>--sysctl</c> gives a setting the value 1, for this interface or for all.</summary>
    /// <param name="family">"ipv4" or "ipv6".</param>
    public bool TurnsOn(string family, string link, string setting) => new[] { "all", link }
        .Any(scope => Linux?.Sysctl?.GetValueOrDefault($"net.{family}.conf.{scope}.{setting}") == "1");

    private static RuntimeSpec Read(int processId)
    {
        if (FindBundle(processId) is not { } bundle)
        {
            return s_none;
        }

        try
        {
            using FileStream file = File.OpenRead($"{bundle}/config.json");
            return JsonSerializer.Deserialize(file, Json.Default.RuntimeSpec) ?? s_none;
        }
        catch (JsonException damage)
        {
            throw new IOException($"read {bundle}/config.json: {damage.Message}", damage);
        }
    }

    /// <summary>The bundle is the working directory of runc and of the shim, one of which is the parent.</summary>
    private static string? FindBundle(int processId)
    {
        string host = LinkOf("self", "ns/net");
        string process = $"{processId}";
        for (int step = 0; step < AncestorsMax && process != "0"; step++)
        {
            if (LinkOf(process, "ns/net") == host)
            {
                string directory = LinkOf(process, "cwd");
                bool isBundle = directory.Contains("/io.containerd.runtime.", StringComparison.Ordinal);
                return isBundle ? $"/proc/{process}/cwd" : null;
            }

            ProcessStat stat = new(File.ReadAllText($"/proc/{process}/stat"));
            process = $"{stat.Parent ?? 0}";
        }

        return null;
    }

    private static string LinkOf(string process, string name) =>
        new FileInfo($"/proc/{process}/{name}").LinkTarget ?? throw new IOException($"process {process} has ended");

    public sealed record HookLists(IReadOnlyList<Hook?>? Prestart);

    public sealed record Hook(IReadOnlyList<string>? Args);

    public sealed record Kernel(IReadOnlyDictionary<string, string>? Sysctl, IReadOnlyList<string>? ReadonlyPaths);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(RuntimeSpec))]
    private sealed partial class Json : JsonSerializerContext;
}
