namespace MeshNet.Docker.Plugin;

/// <summary>Docker does not say who calls, so a refusal that names flags also names their keys in Compose.</summary>
internal static class ComposeKeys
{
    private static readonly Dictionary<string, string> s_keys = new(StringComparer.Ordinal)
    {
        ["-o"] = "driver_opts",
        ["-p"] = "ports",
        ["--internal"] = "internal",
        ["--ipv4"] = "enable_ipv4",
        ["--ipv6"] = "enable_ipv6",
        ["--ipam-driver"] = "ipam.driver",
        ["--ipam-opt"] = "ipam.options",
        ["--subnet"] = "ipam.config.subnet",
        ["--gateway"] = "ipam.config.gateway",
        ["--ip-range"] = "ipam.config.ip_range",
        ["--aux-address"] = "ipam.config.aux_addresses",
        ["--ip"] = "ipv4_address",
        ["--ip6"] = "ipv6_address",
        ["--mac-address"] = "mac_address",
        ["--driver-opt"] = "a service's driver_opts or interface_name",
    };

    public static string Explain(string refusal)
    {
        IEnumerable<string> flags = refusal.Split(' ', ',', ':', '=').Where(s_keys.ContainsKey).Distinct();
        string keys = string.Join(", ", flags.Select(flag => $"{flag} is {s_keys[flag]}"));
        return keys.Length == 0 ? refusal : $"{refusal} (in a Compose file, {keys})";
    }
}
