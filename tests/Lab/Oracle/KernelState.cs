using System.Text.Json;

namespace MeshNet.Lab.Tests.Oracle;

/// <summary>A link as `ip -j -d link` prints it.</summary>
public sealed record KernelLink(string Name, string Master, bool IsUp, int Mtu, uint Vni, string Local, int Index)
{
    public static KernelLink[] ParseAll(string json) => [.. Json.Rows(json).Select(Parse)];

    private static KernelLink Parse(JsonElement row)
    {
        JsonElement data = row.TryGetProperty("linkinfo", out JsonElement info) && info.TryGetProperty("info_data", out JsonElement found) ? found : default;
        bool isVxlan = data.ValueKind == JsonValueKind.Object && data.TryGetProperty("learning", out _) && Json.Text(info, "info_kind") == "vxlan";
        return new(
            Json.Text(row, "ifname"),
            Json.Text(row, "master"),
            row.GetProperty("flags").EnumerateArray().Any(flag => flag.GetString() == "UP"),
            row.GetProperty("mtu").GetInt32(),
            isVxlan ? data.GetProperty("id").GetUInt32() : 0,
            isVxlan ? Json.Text(data, "local") : "",
            row.GetProperty("ifindex").GetInt32());
    }
}

/// <summary>One overlay's hidden namespace as the kernel's own tools show it.</summary>
/// <param name="Fdb">"MAC to VTEP" of each entry of the VXLAN that has a VTEP, `bridge -j fdb`.</param>
/// <param name="Neighbours">"address is MAC" of each permanent neighbour of the VXLAN, `ip -j neigh`.</param>
/// <param name="Routes">The destinations in its main table, `ip -j route`.</param>
/// <param name="Direct">The MACs that its bridge sends past the VXLAN.</param>
/// <param name="Closed">The links of containers that do not let in everything, `nft list set`.</param>
public sealed record KernelOverlay(KernelLink[] Links, string[] Fdb, string[] Neighbours, string[] Routes, string[] Direct, string[] Closed)
{
    /// <summary>Null where the kernel has no tcx.</summary>
    public FastPathState? FastPath { get; init; }

    /// <summary>Stands for the VTEP of an entry of the second VXLAN that points into the range of tunnel destinations.</summary>
    public const string Tunnel = "the tunnel";

    public static KernelOverlay Parse(string links, string fdb, string neighbours, string routes, string closed) => new(
        KernelLink.ParseAll(links),
        [.. Json.Rows(fdb).Where(row => Json.Text(row, "dst").Length > 0).Select(row => $"{Json.Text(row, "mac")} to {VtepOf(row)}")],
        [
            .. Json.Rows(neighbours)
                .Where(row => !Json.Text(row, "dev").StartsWith("mnn", StringComparison.Ordinal))
                .Where(row => row.GetProperty("state").EnumerateArray().Any(state => state.GetString() == "PERMANENT"))
                .Select(row => $"{Json.Text(row, "dst")} is {Json.Text(row, "lladdr")}"),
        ],
        [.. Json.Rows(routes).Select(row => Json.Text(row, "dst"))],
        [
            .. Json.Rows(fdb).Where(row => Json.Text(row, "ifname") == "mnd0" && Json.Text(row, "state") == "static").Select(row => Json.Text(row, "mac")),
        ],
        [.. closed.Split('"').Where(text => text.StartsWith("mn", StringComparison.Ordinal))]);

    private static string VtepOf(JsonElement row) => (Json.Text(row, "ifname"), Json.Text(row, "dst")) switch
    {
        ("mnvx1", var vtep) => System.Net.IPNetwork.Parse("248.0.0.0/5").Contains(System.Net.IPAddress.Parse(vtep)) ? Tunnel : $"{vtep} by mnvx1",
        (_, var vtep) => vtep,
    };
}

/// <summary>A running container as Docker lists it.</summary>
/// <param name="Networks">The networks of driver meshnet that Docker has put it on: name and address.</param>
/// <param name="Labels">The networks that its label asks for.</param>
/// <param name="UsesGateway">It has no network of Docker's, or a label that publishes ports.</param>
/// <param name="IsOnBridge">It is also on a network of another driver, which may give it its default route and resolves its names too.</param>
public sealed record RunningContainer(
    string Id, string Name, IReadOnlyDictionary<string, string> Networks, string[] Labels, bool UsesGateway, bool IsOnBridge)
{
    public bool AsksForIngress { get; init; }
}

/// <summary>One host: what its kernel, its engine and its replica say.</summary>
/// <param name="Tables">The nftables tables of the host's own namespace: family and name.</param>
/// <param name="DirectNetworks">The names of those whose packets need no VXLAN between the hosts of the lab, which are on one switch.</param>
/// <param name="FreeNetworks">The names of those whose containers may have any address, the gateway's too.</param>
/// <param name="RoutedNetworks">The names of those whose gateway is the host. They are among the direct ones.</param>
/// <param name="EncryptedNetworks">The names of those whose packets go through WireGuard.</param>
public sealed record HostState(
    string Host,
    MeshState Mesh,
    IReadOnlyDictionary<string, KernelOverlay> Overlays,
    KernelLink[] Links,
    string[] Routes,
    string[] Tables,
    RunningContainer[] Containers,
    IReadOnlySet<string> DirectNetworks,
    IReadOnlySet<string> FreeNetworks,
    IReadOnlySet<string> RoutedNetworks,
    IReadOnlySet<string> EncryptedNetworks)
{
    /// <summary>"address at MAC on link" of the links to exposed networks that are up, without link-local addresses, `ip -j address`.</summary>
    public string[] ExposedAddresses { get; init; } = [];

    /// <summary>The addresses on TUN and WireGuard links. An underlay on such a link gets no flow cache.</summary>
    public string[] VpnAddresses { get; init; } = [];

    /// <summary>The names of the single-interface networks that are not internal.</summary>
    public IReadOnlySet<string> NatNetworks { get; init; } = new HashSet<string>();

    /// <summary>Its settings allow a fast path.</summary>
    public bool HasFastPath { get; init; }

    /// <summary>With <c>egress.gateway = meshnet</c>, containers of the plugin use our bridge too.</summary>
    public bool HasOwnGateway { get; init; }

    /// <summary>Null where the kernel has no tcx.</summary>
    public FastPathState? FastPath { get; init; }
}
