namespace MeshNet.Lab.Tests.Oracle;

/// <summary>Where a host's kernel and engine are not as the replicated state says: one sentence for each difference.</summary>
public static class HostComparison
{
    private const string Bridge = "mnbr0";
    private const string Vxlan = "mnvx0";
    private const string TunnelVxlan = "mnvx1";
    private const string Direct = "mnd0";
    private const string Routed = "mnr0";
    private const string FlowCache = "mnx0";
    private const string ShortcutProgram = "mnx7948";

    /// <summary>The VXLAN itself carries what the underlay does, so that the kernel and not the bridge answers for what is too big.</summary>
    private const int VxlanOverhead = 50;
    private const int WireGuardOverhead = 80;
    private const string Gateway = "mn_gwbridge";
    private const string GatewayTable = "ip meshnet_gwbridge";
    private const string BridgesTable = "ip meshnet_bridges";
    private const string IngressTable = "ip meshnet_ingress";
    private const string VxlanTable = "inet meshnet_vxlan_7948";

    private static readonly string[] s_dockerGatewayTables = ["ip meshnet_docker_gwbridge", "bridge meshnet_docker_gwbridge"];

    /// <param name="state">The host.</param>
    /// <param name="mtu">What packets of the overlay may have.</param>
    public static IEnumerable<string> Differences(HostState state, int mtu)
    {
        MeshNode node = state.Mesh.Self;
        List<MeshNetwork> used = state.Mesh.Networks.Where(network => state.Mesh.LocalsOf(network, node.Name).Any()).ToList();
        return
        [
            .. Sets($"{state.Host}: overlay namespace", used.Select(network => network.Id), state.Overlays.Keys),
            .. used.Where(network => state.Overlays.ContainsKey(network.Id))
                .SelectMany(network => Overlay(state, network, mtu).Select(text => $"{state.Host}, network {network.Name}: {text}")),
            .. Containers(state).Select(text => $"{state.Host}: {text}"),
            .. state.FastPath is null ? [] : HostFastPath(state, used).Select(text => $"{state.Host}: {text}"),
            .. OwnObjects(state, used).Select(text => $"{state.Host}: {text}"),
            .. Exposed(state).Select(text => $"{state.Host}: {text}"),
            .. state.Mesh.Networks.Where(network => state.Routes.Contains(network.Subnet) && !state.RoutedNetworks.Contains(network.Name) && !IsExposed(state, network))
                .Select(network => $"{state.Host}: the host itself has a route to {network.Subnet}, which is network {network.Name}'s"),
        ];
    }

    private static bool IsExposed(HostState state, MeshNetwork network) => state.Mesh.Exposed.Any(own => own.Network == network.Name);

    private static string HostEnd(MeshEndpoint own) => $"mnh{own.Id[..9]}";

    private static IEnumerable<string> Exposed(HostState state)
    {
        // `ip route` shows only IPv4's.
        string[] subnets =
        [
            .. state.Mesh.Networks.Where(network => IsExposed(state, network)).SelectMany(network => network.FurtherSubnets.Prepend(network.Subnet))
                .Where(subnet => subnet.Length > 0),
        ];
        return
        [
            .. Sets("address", state.Mesh.Exposed.SelectMany(own => own.Addresses.Select(address => $"{address} at {own.Mac} on {HostEnd(own)}")), state.ExposedAddresses),
            .. Sets("route", subnets, state.Routes.Intersect(subnets)),
        ];
    }

    private static IEnumerable<string> Overlay(HostState state, MeshNetwork network, int mtu)
    {
        MeshState mesh = state.Mesh;
        MeshNode node = mesh.Self;
        KernelOverlay overlay = state.Overlays[network.Id];
        Dictionary<string, string> vteps = Vteps(state);
        List<MeshEndpoint> remotes = [.. mesh.RemotesOf(network, node.Name).Where(remote => vteps.ContainsKey(remote.Node))];
        List<MeshEndpoint> plain = [.. remotes.Where(remote => vteps[remote.Node] != KernelOverlay.Tunnel)];
        bool isDirect = state.DirectNetworks.Contains(network.Name);
        bool isRouted = state.RoutedNetworks.Contains(network.Name);
        string[] devices = ["lo", Bridge, Vxlan, .. isDirect ? [Direct] : Array.Empty<string>(), .. isRouted ? [Routed] : Array.Empty<string>()];
        devices = HasFlowCache(state, network) ? [.. devices, FlowCache] : devices;
        devices = HasTunnel(state) ? [.. devices, TunnelVxlan] : devices;
        MeshEndpoint[] translated = [.. Translated(state).Where(local => local.Network == network.Name)];
        string[] natEnds = [.. translated.Select(local => $"mnn{local.Id[..9]}")];
        devices = [.. devices, .. natEnds];
        mtu += isDirect ? VxlanOverhead : state.EncryptedNetworks.Contains(network.Name) ? -WireGuardOverhead : 0;
        return
        [
            .. Sets("link", [.. devices, .. mesh.LocalsOf(network, node.Name).Select(local => local.Link)], overlay.Links.Select(link => link.Name)),
            .. Sets("FDB entry", remotes.Select(remote => $"{remote.Mac} to {vteps[remote.Node]}").Concat(Flood(remotes, vteps, overlay.Fdb)), overlay.Fdb),
            .. Sets("neighbour", remotes.Concat(translated).SelectMany(remote => remote.Addresses.Select(address => $"{address} is {remote.Mac}")), overlay.Neighbours),
            .. Sets("way past VXLAN to", isDirect ? plain.Select(remote => remote.Mac) : [], overlay.Direct),
            // The bridge answers for the gateway, unless the host does. `ip route` shows only IPv4's.
            .. Sets(
                "route",
                isRouted || state.FreeNetworks.Contains(network.Name) || !network.Subnet.Contains('.', StringComparison.Ordinal)
                    ? []
                    : [network.Subnet, .. network.FurtherSubnets, .. translated.Select(_ => "default")],
                overlay.Routes),
            .. overlay.FastPath is null ? [] : FastPath(overlay, !state.HasFastPath || state.FreeNetworks.Contains(network.Name) ? null : mesh.LocalsOf(network, node.Name), plain),
            .. overlay.Links.Where(link => link.Name != "lo" && !natEnds.Contains(link.Name)).SelectMany(link => Link(link, link.Name is Vxlan or TunnelVxlan ? mtu + VxlanOverhead : mtu)),
            .. overlay.Links.Where(link => link.Name == Vxlan && (link.Vni, link.Local) != (network.Vni, node.Vtep))
                .Select(link => $"{Vxlan} has VNI {link.Vni} from {link.Local}, not {network.Vni} from {node.Vtep}"),
        ];
    }

    private static IEnumerable<MeshEndpoint> Translated(HostState state) =>
        from endpoint in state.Mesh.Endpoints
        where state.NatNetworks.Contains(endpoint.Network)
        join container in state.Containers on endpoint.Container equals container.Id
        where container.Networks.ContainsKey(endpoint.Network)
            || (container.UsesGateway && container.Labels.FirstOrDefault(state.NatNetworks.Contains) == endpoint.Network)
        select endpoint;

    /// <summary>Where packets go, for each host that there is a path to.</summary>
    private static Dictionary<string, string> Vteps(HostState state) => state.Mesh.Nodes
        .Where(node => node.Vtep.Length > 0 && (node.Tunnelled || node.Path != "none")).GroupBy(node => node.Name, (_, sameName) => sameName.Last())
        .ToDictionary(node => node.Name, node => node.Tunnelled ? KernelOverlay.Tunnel : node.Vtep);

    private static bool HasTunnel(HostState state) => state.Mesh.Nodes.Any(node => node.Vtep.Length > 0 && (node.Tunnelled || node.Inbound is not ("" or "open")));

    /// <param name="locals">Null where all packets take the bridge.</param>
    private static IEnumerable<string> FastPath(KernelOverlay overlay, IEnumerable<MeshEndpoint>? locals, List<MeshEndpoint> remotes)
    {
        string WayTo(MeshEndpoint local) => $"{local.Mac} by {local.Link}{(overlay.Closed.Contains(local.Link) ? ", closed" : "")}";

        // A link to the gateway bridge needs the program only where that translates.
        static bool IsAtGatewayLink(string program) => program.StartsWith("bridge at mnn", StringComparison.Ordinal);
        return
        [
            .. Sets(
                "program",
                locals is null ? [] : overlay.Links.Select(link => link.Name).Where(name => name is Vxlan or Direct or FlowCache).Concat(locals.Select(local => local.Link)).Select(name => $"bridge at {name}"),
                overlay.FastPath!.Programs.Where(one => locals is null || !IsAtGatewayLink(one))),
            .. Sets(
                "way past the bridge to",
                locals is null ? [] : [.. locals.Select(WayTo), .. remotes.Select(remote => $"{remote.Mac} by {(overlay.Direct.Contains(remote.Mac) ? Direct : Vxlan)}")],
                overlay.FastPath.Targets),
        ];
    }

    /// <summary>What takes packets past the host's own rules.</summary>
    private static IEnumerable<string> HostFastPath(HostState state, List<MeshNetwork> used)
    {
        List<MeshNetwork> direct = [.. used.Where(network => state.HasFastPath && state.DirectNetworks.Contains(network.Name))];
        IEnumerable<string> programs = direct.Select(network => $"mnd{network.Id[^12..]}").SelectMany(name => new[] { $"{name} at {name}", $"{name} at eth0" })
            .Concat(Shortcuts(state, used).SelectMany(name => new[] { $"{ShortcutProgram} at {name}", $"{ShortcutProgram} at eth0" }));
        return
        [
            .. Sets("program", programs, state.FastPath!.Programs),
            .. Sets(
                "way past the rules to",
                from network in direct
                from endpoint in state.Mesh.Endpoints
                where endpoint.Network == network.Name && Vteps(state).GetValueOrDefault(endpoint.Node) is not (null or KernelOverlay.Tunnel)
                from address in endpoint.Addresses
                select $"{address} is {endpoint.Mac}",
                state.FastPath.Targets),
        ];
    }

    private static bool HasFlowCache(HostState state, MeshNetwork network) =>
        state is { HasFastPath: true, FastPath: not null } && !state.Mesh.Self.Vtep.Contains(':', StringComparison.Ordinal)
        && !state.VpnAddresses.Contains(state.Mesh.Self.Vtep)
        && !state.DirectNetworks.Concat(state.FreeNetworks).Concat(state.EncryptedNetworks).Contains(network.Name);

    /// <summary>Their links in the host's namespace.</summary>
    private static IEnumerable<string> Shortcuts(HostState state, List<MeshNetwork> used) =>
        used.Where(network => HasFlowCache(state, network)).Select(network => $"mnx{network.Id[^12..]}");

    /// <summary>Where a network's broadcast leaves the host at all, it goes to every host with containers of the network, and to no other.</summary>
    private static IEnumerable<string> Flood(List<MeshEndpoint> remotes, Dictionary<string, string> vteps, string[] found)
    {
        const string Everybody = "00:00:00:00:00:00 to ";
        return found.Any(entry => entry.StartsWith(Everybody, StringComparison.Ordinal))
            ? remotes.Select(remote => Everybody + vteps[remote.Node]).Distinct()
            : [];
    }

    private static IEnumerable<string> Link(KernelLink link, int mtu)
    {
        if (!link.IsUp)
        {
            yield return $"{link.Name} is down";
        }

        if (link.Mtu != mtu)
        {
            yield return $"{link.Name} has MTU {link.Mtu}, not {mtu}";
        }

        if (link.Name is not (Bridge or FlowCache) && link.Master != Bridge)
        {
            yield return $"{link.Name} is no port of {Bridge} but of '{link.Master}'";
        }
    }

    /// <summary>Every running container on a network of ours has its endpoint, and every endpoint of this node its running container.</summary>
    private static IEnumerable<string> Containers(HostState state) => Sets(
        "endpoint",
        state.Containers.SelectMany(container => container.Networks.Keys
            .Concat(container.Labels)
            .Select(network => $"{container.Name} on {network}")),
        state.Mesh.Endpoints.Where(endpoint => !endpoint.IsHost && endpoint.Node == state.Mesh.Self.Name).Select(endpoint => $"{endpoint.Name} on {endpoint.Network}"));

    /// <summary>
    /// What is ours in the host's own namespace. Only containers labelled for a network that is not internal go out over our own bridge, which
    /// stays for egress.linger after the last.
    /// </summary>
    private static IEnumerable<string> OwnObjects(HostState state, List<MeshNetwork> used)
    {
        HashSet<string> insides = state.Mesh.Networks.Where(network => network.Internal).Select(network => network.Name).ToHashSet();
        IEnumerable<string> ours = state.Links.Select(link => link.Name).Where(name => name.StartsWith("mn", StringComparison.Ordinal));
        List<string> leases =
        [
            .. from container in state.Containers
               where container.UsesGateway && container.Labels.FirstOrDefault(network => !insides.Contains(network)) is not null
               let first = container.Labels.First(network => !insides.Contains(network))
               from endpoint in state.Mesh.Endpoints
               where endpoint.Container == container.Id && endpoint.Network == first
               select $"mng{endpoint.Id[..9]}",
            .. from container in state.Containers
               where state.HasOwnGateway
               from endpoint in state.Mesh.Endpoints
               where endpoint.Container == container.Id && container.Networks.ContainsKey(endpoint.Network) && !insides.Contains(endpoint.Network)

               // A container that already has a bridge's default route needs no link of ours.
               where !container.IsOnBridge || ours.Contains($"mng{endpoint.Id[..9]}")
               select $"mng{endpoint.Id[..9]}",
        ];
        leases = [.. leases.Union(Translated(state).Select(endpoint => $"mng{endpoint.Id[..9]}"))];
        bool lingers = ours.Contains(Gateway) && state.Tables.Contains(GatewayTable);
        string[] bridge = leases.Count > 0 || lingers ? [Gateway] : [];
        string[] tables = [.. bridge.Length > 0 ? [GatewayTable, "bridge meshnet_gwbridge"] : Array.Empty<string>(), .. state.Mesh.HasIngress ? [IngressTable] : Array.Empty<string>(), VxlanTable];

        bool isolatesDockerGateway = state.Links.Any(link => link.Name == "docker_gwbridge");
        tables = [.. tables, .. isolatesDockerGateway ? s_dockerGatewayTables : state.Tables.Intersect(s_dockerGatewayTables)];

        // The first single-interface container with IPv6 adds it, and it stays as long as the bridge.
        tables = [.. tables, .. state.Tables.Where(table => bridge.Length > 0 && table == "ip6 meshnet_gwbridge")];

        // The first firewall check with a container writes it.
        tables = [.. tables, .. state.Tables.Where(table => table == "ip meshnet_probe")];

        // Whether a host has transit links depends on its paths, and on bridges that other hosts export.
        string[] transit = [.. ours.Where(name => name == "mnt1" || (name == "mnt0" && state.Mesh.HasIngress))];
        tables = transit.Length == 0 ? tables : [.. tables, "ip meshnet_transit"];

        // These depend on the host's IPv6 forwarding, and on what its containers listen for.
        tables = [.. tables, .. state.Tables.Where(table => (table == "ip6 meshnet_transit" && transit.Length > 0) || (table == "ip6 meshnet_ingress" && state.Mesh.HasIngress))];

        // Only a large range of ingress ports needs this table.
        tables =
            [.. tables, .. state.Tables.Where(one => one == "inet meshnet_ingress_ranges" && state.Mesh.HasIngress)];

        // Only a container without a bridge has an ingress link.
        IEnumerable<string> ingress = state.Containers.Where(one => one.AsksForIngress).Select(one => $"mni{one.Id[..12]}");
        ours = ours.Except(ingress);
        string[] exposed = [.. state.Mesh.Exposed.Select(HostEnd)];
        tables = exposed.Length == 0 ? tables : [.. tables, "inet meshnet_expose", .. state.Tables.Where(table => table == "ip meshnet_expose_vips")];
        string[] paths = [.. used.Where(network => state.DirectNetworks.Contains(network.Name)).Select(network => network.Id[^12..])];
        string[] routed = [.. used.Where(network => state.RoutedNetworks.Contains(network.Name)).Select(network => $"mnr{network.Id[^12..]}")];
        tables = [.. tables, .. state.RoutedNetworks.Count > 0 ? [BridgesTable] : Array.Empty<string>(), .. paths.SelectMany(path => new[] { $"netdev meshnet_direct_{path}", $"inet meshnet_direct_{path}" })];
        return
        [
            .. Sets("link in the host's namespace", [.. bridge, .. leases, .. paths.Select(path => $"mnd{path}"), .. routed, .. exposed, .. transit, .. Shortcuts(state, used)], ours),
            .. Sets("nftables table", tables, state.Tables.Where(name => name.Contains("meshnet", StringComparison.Ordinal))),
        ];
    }

    internal static IEnumerable<string> Sets(string what, IEnumerable<string> wanted, IEnumerable<string> found)
    {
        List<string> expected = wanted.ToList();
        List<string> actual = found.ToList();
        return expected.Except(actual).Select(item => $"{what} {item} is missing")
            .Concat(actual.Except(expected).Select(item => $"{what} {item} belongs to nothing in the mesh"));
    }
}
