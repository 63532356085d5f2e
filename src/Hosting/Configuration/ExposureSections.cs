using MeshNet.Protocol.Ingress;

namespace MeshNet.Hosting.Configuration;

/// <summary>Reads the settings that say what outsiders may see and reach: paths in clear, and <c>ingress</c>.</summary>
internal static class ExposureSections
{
    public static ClearTextPolicy ReadClearText(SettingsReader overlay) => new(
        overlay.Flag("encrypt-all-paths"),
        [.. List(overlay, "trusted-subnets", ClearTextPolicy.TrustedMax, "addresses or subnets, such as \"203.0.113.0/24\"", Subnet).Select(subnet => subnet!.Value)]);

    public static IngressLimits ReadIngress(SettingsReader section) => new(
        section.Flag("enabled"),
        [.. List(section, "addresses", IngressLimits.EntriesMax, "addresses of this host", Address).OfType<IPAddress>().Distinct()],
        [.. List(section, "ports", IngressLimits.EntriesMax, "ports or ranges, such as 443, \"53/udp\" or \"8000-8099/tcp\"", Ports).SelectMany(ranges => ranges!)])
    {
        ProbesEdges = section.Flag("probe-edges"),
    };

    private static T?[] List<T>(SettingsReader section, string key, int max, string what, Func<string, T?> parse) =>
        section.Texts(key).ToArray() is var texts && texts.Length <= max
        ? [.. texts.Select(text => parse(text.Trim()) ?? throw section.Refuse(key, $"a list of {what}, which '{text}' is not"))]
        : throw section.Refuse(key, $"a list of at most {max} entries");

    private static IPAddress? Address(string text) =>
        AddressText.Address(text) is { } address && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any) ? address : null;

    private static IPNetwork? Subnet(string text) => text.Split('/') switch
    {
        [string one] when AddressText.Address(one) is { } address => new(address, address.GetAddressBytes().Length * 8),
        [string first, _] when AddressText.Address(first) is not null && IPNetwork.TryParse(text, out IPNetwork subnet) => subnet,
        _ => null,
    };

    /// <summary>Without a protocol, a port stands for both.</summary>
    private static PortRange[]? Ports(string text)
    {
        string[] halves = text.ToLowerInvariant().Split('/');
        string[] protocols = halves.Length == 1 ? ["tcp", "udp"] : halves[1..];
        ushort[] ends = [.. halves[0].Split('-').Select(digits => ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) ? port : (ushort)0)];
        return halves is [_] or [_, "tcp" or "udp"] && ends.Length <= 2 && ends[0] > 0 && ends[0] <= ends[^1]
            ? [.. protocols.Select(protocol => new PortRange(protocol, ends[0], ends[^1]))]
            : null;
    }
}
