using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Containers;

/// <summary>The labels of ours that a container may carry.</summary>
public static class LabelNames
{
    private const string Prefix = "meshnet.";

    private static readonly char[] s_separators = [.. ",; \t\n\u00a0[]\"'“”‘’"];

    /// <summary>Every label. The reference page is generated from this table.</summary>
    public static ImmutableArray<(string Name, string Example, string Description)> All { get; } =
    [
        (EngineNames.NetworkLabel, "front,back", "The networks to attach the container to."),
        (EngineNames.AddressLabel, "10.1.0.9,10.2.0.9", "Static IPv4 or IPv6 addresses, each for the network whose subnet contains it."),
        (EngineNames.MacLabel, "02:42:ac:11:00:02", "MAC addresses, in the order of the networks."),
        (EngineNames.AliasLabel, "www,shop", "Additional DNS names on those networks."),
        (EngineNames.AliasesLabel, "www,shop", $"The same as `{EngineNames.AliasLabel}`."),
        (EngineNames.PublishLabel, "8080:80/tcp,127.0.0.1:53:53/udp,80", "Published ports as for `-p`, without ranges. A lone port gets a free host port."),
        (EngineNames.ServiceLabel, "web", "The services that the container belongs to, on all of its networks."),
        (EngineNames.VipLabel, "true", "A virtual IP for the container's services (`true`), or for the named ones."),
        (EngineNames.AllowLabel, "from:web tcp/5432", "The network policy: what the container accepts, on all of its networks. "
            + "With an address, as in `from:198.51.100.0/24 tcp/443`, also at its published and ingress ports."),
        (EngineNames.IngressLabel, "8000:80/tcp", "TCP or UDP ports, or ranges such as `27000-27019/udp`, that hosts "
            + "forward to the service. `80` means `80:80/tcp`, and `80@a+b` opens it only on hosts a and b."),
        (EgressList.Label, "internet tcp/443", "Where the container may connect outside its networks, by address "
            + "or domain name, and through which exit hosts. It replaces the networks' option `egress`."),
        (WatchLabel.Name, "true", "Records the container's connections for `meshnet policy suggest` and the web page."),
        (EngineNames.SeparateDataLabel, "true", "The Compose service is meant to have its own volume on each host, "
            + "as a cache or a database replica has. Clients then use all of its replicas."),
        (EngineNames.TrustImageLabel, "true", "The labels of the container's image count as its own. An image cannot "
            + "supply this label. `false` ends the warning `image-label-ignored`."),
    ];

    public static bool IsOurs(string label) => NameComparer.Fold(label).StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>True for labels that apply only to attaching by label. Service, policy and ingress labels apply on every network.</summary>
    public static bool IsForJoining(string label) => IsOurs(label) && label is not (
        EngineNames.ServiceLabel or EngineNames.VipLabel or EngineNames.AllowLabel or EngineNames.IngressLabel
        or EgressList.Label or WatchLabel.Name or EngineNames.SeparateDataLabel or EngineNames.TrustImageLabel);

    /// <inheritdoc cref="LabelSpelling.FindMeant"/>
    public static string? FindMeant(string key) => LabelSpelling.FindMeant(key, All.Select(known => known.Name));

    public static bool IsKnown(string label) => All.Any(known => known.Name == label);

    /// <summary>The entries of a label that holds several. Lists of names and addresses may also be written <c>a b</c> or <c>["a", "b"]</c>.</summary>
    public static string[] Items(this ImmutableSortedDictionary<string, string> labels, string label) =>
        labels.GetValueOrDefault(label, "").Split(
            // A network's name may contain a blank, and "8080: 80" is not two ports.
            label is EngineNames.NetworkLabel or EngineNames.PublishLabel ? [','] : s_separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>The services that a container's labels make it a member of.</summary>
    public static string[] Services(this ImmutableSortedDictionary<string, string> labels) =>
        [.. labels.Items(EngineNames.ServiceLabel).Union(VirtualIpLabel.Read(labels).Names, NameComparer.Instance)];

    /// <summary>The closest known label.</summary>
    public static string Nearest(string label) => All.MinBy(known => Spelling.Distance(label, known.Name)).Name;
}
