using MeshNet.Contracts;
using MeshNet.Diagnostics.Probes;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Services;

namespace MeshNet.Daemon.Control;

/// <summary>Turns views into what the CLI prints.</summary>
public static class Rows
{
    public static NodeRow[] Nodes(MembershipView members, MeshView view, EpochReport epoch, Func<NodeId, TimeSpan?> lastSeen, PathAnswers paths) =>
        Nodes(members, view, epoch, lastSeen, paths, new MeshMtus(view).NarrowPeers());

    private static NodeRow[] Nodes(
        MembershipView members, MeshView view, EpochReport epoch, Func<NodeId, TimeSpan?> lastSeen, PathAnswers paths, ImmutableSortedDictionary<NodeId, int> narrow) =>
    [
        .. members.Members.Values.Select(member => new NodeRow(
            member.Id.ToString(),
            member.Name,
            IsRemoved(member.Id, members, epoch) ? "removed" : member.Status.ToString().ToLowerInvariant(),
            member.Address.ToString(),
            view.Nodes.TryGetValue(member.Id, out NodeRecord? record) ? record.Vtep.ToString() : "",
            record?.Version ?? "",
            view.Networks.Values.Sum(network => network.Endpoints.Values.Count(endpoint => endpoint.Owner == member.Id)),
            member.Id == members.Self,
            epoch.Voters.Contains(member.Id) && !IsRemoved(member.Id, members, epoch))
        {
            LastSeenSecondsAgo = (long?)lastSeen(member.Id)?.TotalSeconds,
            Inbound = member.Reach.Inbound.ToString().ToLowerInvariant(),
            NarrowMtu = narrow.GetValueOrDefault(member.Id),
            BeingRemoved = epoch.Undecided.Contains(member.Id),
            Drain = DrainStatus.WordOf(view.DrainOf(member.Id)),
        }.WithPath(members, view, member, paths)),
    ];

    private static bool IsRemoved(NodeId host, MembershipView members, EpochReport epoch) =>
        epoch.IsRemoved(host) || (epoch.IsSelfRemoved && host == members.Self);

    private static NodeRow WithPath(this NodeRow row, MembershipView members, MeshView view, Member member, PathAnswers paths)
    {
        if (row.Self)
        {
            return row with { Nat = paths.Status?.Nat.ToString().ToLowerInvariant() ?? "", PublicAddress = $"{paths.Status?.PublicAddress}" };
        }

        PathSummary path = paths.To(view, members, member);
        bool isPlain = view.Nodes.ContainsKey(view.Self) && view.Nodes.ContainsKey(member.Id) && new HostPaths(view).IsPlain(view.Self, member.Id);

        // The view has no record of a locked-out host, and no packet goes to it.
        bool isCutOff = member.Status != MemberStatus.Alive && !view.Nodes.ContainsKey(member.Id);
        return row with
        {
            Path = path.Kind,
            Relay = path.Relay,
            Tunnelled = path.Tunnelled,
            Encryption = row.IsMember() && !isCutOff ? path.DescribeEncryption() : "",
            RoundTripMs = path.RoundTripMs,
            PathError = path.Error,
            PathAddress = $"{PathAnswers.PlainAddress(view, members, member)}",
            PathMtu = isPlain ? new MeshMtus(view).To(member.Id).Underlay : 0,
        };
    }

    public static EpochRow Epoch(EpochReport epoch) => new(
        epoch.Number,
        epoch.Voters.Count,
        [
            .. epoch.Removals.OrderBy(removal => removal.Epoch).Select(removal => new RemovalRow(
                removal.Node.ToString(), removal.Name, removal.Epoch, removal.By, removal.Successor, removal.Settled, removal.WaitsFor)),
        ]);

    public static KeyStatus Key(KeyReport report) => new(
        report.Key.ToString(),
        report.MadeBy,
        (long)report.Since.TotalSeconds,
        report.Error?.ToString() ?? "",
        [.. report.Hosts.Select(host => new HostKeyRow(host.Node.ToString(), host.Name, host.Reachable, Message(host.Progress)))]);

    private static string Message(KeyProgress progress) => progress switch
    {
        KeyProgress.Switched => HostKeyRow.Uses,
        KeyProgress.Installed => HostKeyRow.Has,
        KeyProgress.Lacking => HostKeyRow.Lacks,
        _ => HostKeyRow.LeftOut,
    };

    /// <summary>With each path's encryption. A pair that is not plain never falls back to clear text.</summary>
    public static PathRow[] Paths(PortReports paths, MeshView view)
    {
        HostPaths routes = new(view);
        return [.. Paths(paths).Zip(paths.Reports, (row, report) => row with { Encryption = EncryptionTo(report.Peer) })];

        string EncryptionTo(NodeId peer) => !view.Nodes.ContainsKey(view.Self) || !view.Nodes.ContainsKey(peer) ? ""
            : routes.IsPlain(view.Self, peer) ? PathSummary.Clear
            : PathSummary.WireGuard;
    }

    /// <summary>Adds what the daemon's own probes know of the paths that only some networks take.</summary>
    public static PathRow[] WithBlocked(PathRow[] rows, PathAnswers known)
    {
        ILookup<string, BlockedPath> blocked = (known.Status?.Blocked ?? [])
            .Where(one => one.Path != ProbePath.Vxlan).ToLookup(one => one.Peer.ToString());
        return
        [
            .. rows.Select(row => row with
            {
                BlockedIn = [.. blocked[row.Id].Where(one => one.IsInbound).Select(KindOf)],
                BlockedOut = [.. blocked[row.Id].Where(one => one.IsOutbound).Select(KindOf)],
            }),
        ];

        static string KindOf(BlockedPath one) => one.Path == ProbePath.WireGuard ? "encrypted" : "direct";
    }

    public static PathRow[] Paths(PortReports paths) =>
    [
        .. paths.Reports.Select(path => new PathRow(
            path.Peer.ToString(),
            path.Stream,
            path.DatagramIn,
            path.DatagramOut,
            path.VxlanIn,
            path.VxlanOut,
            (long?)path.Clock?.Ahead.TotalMilliseconds,
            (long?)path.Clock?.Uncertainty.TotalMilliseconds)),
    ];

    public static NetworkRow[] Networks(MeshView view) =>
    [
        .. view.Networks.Values.OrderBy(network => network.Record.Name, StringComparer.Ordinal).Select(network => new NetworkRow(
            network.Id.ToString(),
            network.Record.Name,
            network.Record.HasIpv4 ? network.Record.Subnet.ToString() : "",
            network.Record.Vni,
            network.Endpoints.Count,
            network.Record.Internal,
            State(network),
            CreatedOn(view, network))
        {
            FurtherSubnets = [.. network.Record.Ipv4Texts.Skip(1)],
            IPv6Subnet = network.Record.Ipv6?.ToString() ?? "",
            IPRange = string.Join(',', network.Record.Parts.Where(part => network.Record.HasIpv4 && part.Range is not null).Select(part => part.Range)),
            Gateway = string.Join(',', network.Record.Parts.Where(_ => network.Record.HasIpv4).Select(part => Ipv4.ToText(part.Gateway))),
            Labels = network.Record.Labels,
            Options = network.Record.Options,
            AuxiliaryAddresses = network.Record.Auxiliary,
        }),
    ];

    public static EndpointRow[] Endpoints(MeshView view) => Endpoints(view, HostLabels.Of(view));

    private static EndpointRow[] Endpoints(MeshView view, HostLabels hosts) =>
    [
        .. from network in view.Networks.Values
           let services = network.Endpoints.Values.SelectMany(endpoint => ServiceNames(network.Record, endpoint.Record)).ToHashSet(StringComparer.Ordinal)
           let virtualIps = network.NamedAddresses
               .ToLookup(one => one.Name, one => Ipv4.ToText(one.Address), NameComparer.Instance)
           from endpoint in network.Endpoints.Values
           orderby network.Record.Name, endpoint.Address
           select new EndpointRow(
               endpoint.Id.ToString(),
               network.Record.Name,
               endpoint.Name,
               network.Record.HasIpv4 ? Ipv4.ToText(endpoint.Address) : "",
               endpoint.Mac.ToString(),
               NameOf(view, endpoint.Owner),
               endpoint.Record.ContainerId,
               endpoint.Record.Health.ToText())
           {
               IPv6Address = network.Record.Ipv6Of(endpoint.Address)?.ToString() ?? "",
               NodeDead = endpoint.IsOnDeadHost,
               QualifiedName = endpoint.IsHost || endpoint.Name.Length == 0 ? endpoint.Name : hosts.Qualify(endpoint.Name, endpoint.Owner),
               IsHost = endpoint.IsHost,
               IsClient = endpoint.IsClient,
               Ports = [.. ExposedBy(endpoint.Record).Select(ports => $"{ports}")],
               PublishedPorts = [.. endpoint.Record.Labels.Find(ContainerLabels.Published)?.Split(',') ?? []],
               IngressPorts = [.. endpoint.Record.Ingress.Select(port => port.Place).Distinct()],
               Mappings = [.. MappingsOf(endpoint.Record)],
               Project = endpoint.Record.Labels.Find(ContainerLabels.ComposeProject) ?? "",
               VirtualIps = [.. NameIndex.NamesOf(endpoint).SelectMany(name => virtualIps[name]).Distinct()],
               Services = [.. NameIndex.NamesOf(endpoint).Where(services.Contains)],
           },
    ];

    private static IEnumerable<MappingRow> MappingsOf(EndpointRecord endpoint) => endpoint.Ingress
        .Select(port => new MappingRow("", port.Ports.Numbers, $"{port.ContainerPorts}"))
        .Concat(
            from one in PublishedRange.Parse(endpoint.Labels.Find(ContainerLabels.Mappings) ?? "")
            select new MappingRow(one.Address, one.OnHost.Numbers, $"{one.InContainer}"))
        .Distinct();

    private static IEnumerable<PortRange> ExposedBy(EndpointRecord endpoint) =>
        endpoint.Ports.Union(endpoint.Sharers.SelectMany(sharer => sharer.Ports));

    public static BlockRow[] Blocks(AddressSpaceReport report) =>
    [
        .. report.Blocks.Select(block => new BlockRow(
            report.Ipv6?.PartAt(block.Block).ToString() ?? block.Block.ToString(),
            block.OwnerName,
            block.Block.Size,
            block.Used,
            block.RecentlyReleased,
            block.Version,
            block.Reserved)),
    ];

    public static NetworkInspection[] Inspect(MeshView view, string nameOrId)
    {
        NetworkView network = view.Networks.Values.FirstOrDefault(found =>
                !found.Closing && !found.NameLoses && NameComparer.AreOne(found.Record.Name, nameOrId))
            ?? view.Networks.Values.FirstOrDefault(found => nameOrId.Length >= 8 && found.Id.ToString().StartsWith(nameOrId, StringComparison.Ordinal))
            ?? throw ControlException.NotFound($"network {nameOrId} not found: see 'meshnet network ls'");
        NetworkRecord record = network.Record;
        return
        [
            new(
                record.Name,
                network.Id.ToString(),
                Scope: "global",
                Driver: "meshnet",
                EnableIPv6: record.Ipv6 is not null,
                new InspectionIpam(
                    "meshnet",
                    ImmutableSortedDictionary<string, string>.Empty,
                    [.. Subnets(record)]),
                record.Internal,
                Attachable: true,
                Ingress: false,
                Containers(view, network),
                record.Options,
                record.Labels,
                new InspectedMesh(record.Vni, CreatedOn(view, network), State(network), network.IsEncrypted)
                {
                    VirtualIPs = network.VirtualIps.DistinctBy(vip => vip.Name).ToImmutableSortedDictionary(
                        vip => vip.Name, vip => Ipv4.ToText(vip.Address), StringComparer.Ordinal),
                    ExposedOn = [.. network.Endpoints.Values.Where(endpoint => endpoint.IsHost).Select(endpoint => NameOf(view, endpoint.Owner)).Order(StringComparer.Ordinal)],
                }),
        ];
    }

    private static IEnumerable<InspectionSubnet> Subnets(NetworkRecord record)
    {
        foreach (NetworkSubnet part in record.HasIpv4 ? record.Parts : [])
        {
            yield return new(part.Subnet.ToString(), Ipv4.ToText(part.Gateway), record.AuxiliaryIn(part.Subnet));
        }

        if (record.Ipv6 is { } ipv6)
        {
            yield return new(ipv6.ToString(), $"{record.Ipv6Of(record.Gateway)}", ImmutableSortedDictionary<string, string>.Empty);
        }
    }

    /// <summary>A clone has its original's container ids, and only one endpoint can have each as its key.</summary>
    private static ImmutableSortedDictionary<string, InspectedContainer> Containers(MeshView view, NetworkView network)
    {
        HashSet<string> taken = [""];
        return network.Endpoints.Values.OrderBy(endpoint => endpoint.Owner != view.Self).ToImmutableSortedDictionary(
            endpoint => taken.Add(endpoint.Record.ContainerId) ? endpoint.Record.ContainerId : $"ep-{endpoint.Id}",
            endpoint => new InspectedContainer(
                endpoint.Name,
                endpoint.Id.ToString(),
                endpoint.Mac.ToString(),
                network.Record.HasIpv4
                    ? string.Create(
                        CultureInfo.InvariantCulture,
                        $"{Ipv4.ToText(endpoint.Address)}/{(network.Record.Ipv4Subnets.Holding(endpoint.Address) ?? network.Record.Subnet).PrefixLength}")
                    : "",
                network.Record.Ipv6TextOf(endpoint.Address),
                NameOf(view, endpoint.Owner),
                view.Nodes.TryGetValue(endpoint.Owner, out NodeRecord? node) ? node.Vtep.ToString() : "")
            {
                NodeDead = endpoint.IsOnDeadHost,
            },
            StringComparer.Ordinal);
    }

    /// <summary>Docker and Compose list a container's own name and short id as aliases too. That name is a service only where names are shared.</summary>
    private static IEnumerable<string> ServiceNames(NetworkRecord network, EndpointRecord record) => record.Kind is EndpointKind.Host or EndpointKind.Client ? [] :
        record.Aliases.Select(NameComparer.Fold).Except([NameComparer.Fold(record.Name), EndpointRecord.ShortId(record.ContainerId)], StringComparer.Ordinal)
            .Concat(network.DriverOptions.SharesNames ? [NameComparer.Fold(record.Name)] : []);

    private static string State(NetworkView network) => network switch
    {
        { Closing: true } => "closing",
        { NameLoses: true } => "name taken",
        { SubnetLoses: true } => "subnet taken",
        _ => "open",
    };

    public static string NameOf(MeshView view, NodeId node) =>
        view.Nodes.TryGetValue(node, out NodeRecord? record) ? record.Name : node.ToShortString();

    private static string CreatedOn(MeshView view, NetworkView network) =>
        network.DepartedCreator ?? NameOf(view, network.Owner);
}
