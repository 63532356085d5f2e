using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Egress;
using MeshNet.Actors.Policy;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Features.Policy;

/// <summary>Reports the rules of this host's containers, and their recorded connections.</summary>
internal sealed class PolicyReport(MeshView view, EgressStatus egress, RecordedConnections history)
{
    /// <limit of="Management" beyond="the smallest counts are left out">
    /// Refused senders, and egress destinations, of a container in <c>policy ls</c> and the metrics
    /// </limit>
    public const int RefusalsMax = 50;

    /// <summary>This host's problems. Records keep only the valid rules of a label.</summary>
    public ImmutableArray<Problem> Problems { get; init; } = [];

    /// <param name="served">The destinations for which this host is an exit host.</param>
    public PolicyRow[] Rows(EgressList served) => [.. InboundRows(), .. OutboundRows(), .. ExitRows(served)];

    public ContainerAccess[] Containers()
    {
        ILookup<(string, string), ConnectionRecord> records = history.All
            .Where(one => one.Direction != ConnectionDirection.Exit)
            .OrderByDescending(one => one.Last)
            .ToLookup(one => (one.Owner.Name, one.Owner.Networks));
        ILookup<string, PolicyRow> policies = Policies().ToLookup(row => row.Container);
        IEnumerable<ContainerAccess> running =
            from container in egress.Local.All
            where container.NeedsRules || policies.Contains(container.Name)
            let owner = container.AsOwner
            let access = AccessOf(owner, records[(owner.Name, owner.Networks)])
            select WithRules(access, container, policies[container.Name].FirstOrDefault());
        IEnumerable<ContainerAccess> recorded = records.Select(same => AccessOf(same.First().Owner, same));
        return [.. running.UnionBy(recorded, one => (one.Container, one.Networks))];
    }

    private static bool IsAllowed(ConnectionRecord record) => record.Outcome == ConnectionOutcome.Allowed;

    private static ImmutableArray<OutsideRow> ToRows(IEnumerable<OutsideWay> ways) =>
        [.. ways.Select(way => new OutsideRow(way.Name, way.Rules?.ToString() ?? "anybody"))];

    /// <summary>Such as a macvlan.</summary>
    private static IEnumerable<OutsideWay> WaysPastTheHost(LocalContainer? container) =>
        (container?.Links?.Unfilterable ?? [])
            .Select(name => new OutsideWay($"interface {Printable.Of(name)}", container!.Labels?.Outside));

    private static ImmutableArray<RefusedRow> Outward(IEnumerable<ConnectionRecord> records) =>
    [
        .. records.Take(RefusalsMax).Select(one => new RefusedRow(one.Owner.Name, one.What, one.Count)
        {
            To = one.Peer,
            Name = one.Names.IsEmpty ? null : string.Join(" or ", one.Names),
            Last = one.Last,
            Dropped = one.Outcome == ConnectionOutcome.Dropped,
        }),
    ];

    private ContainerAccess AccessOf(ConnectionOwner owner, IEnumerable<ConnectionRecord> records)
    {
        ImmutableArray<ConnectionRow> rows =
        [
            .. from one in records
               let isInbound = one.Direction == ConnectionDirection.Inbound
               select new ConnectionRow(isInbound, one.Peer, one.Names, one.What, IsAllowed(one), one.Count, one.Last),
        ];
        int allowed = rows.Count(row => row.Allowed);
        ConnectionRecord? watch = history.All.FirstOrDefault(
            one => one.IsWatchTime && one.Owner.Name == owner.Name && one.Owner.Networks == owner.Networks);
        string? exitList = owner.ExitList.Length > 0 ? owner.ExitList : null;
        string host = TracePair.NameOf(view, view.Self);
        return new(host, owner.Name, owner.Service, owner.Networks, owner.IsWatched || allowed > 0, rows)
        {
            Project = owner.Project,
            DryRun = egress.IsDryRun,
            Ended = true,
            WatchedSeconds = watch?.Count,
            Allow = watch?.Allow,
            Egress = watch?.Egress ?? exitList,
            Incomplete = allowed >= ConnectionHistory.RecordsPerContainerMax
                || history.All.Count(IsAllowed) >= ConnectionHistory.RecordsMax,
        };
    }

    private ContainerAccess WithRules(ContainerAccess access, LocalContainer container, PolicyRow? policy)
    {
        EgressContainer? listed = egress.Containers.FirstOrDefault(one => one.Name == container.Name);
        string[] exits =
        [
            .. (listed?.Routes ?? []).DistinctBy(one => one.Rule).Select(one => one.Exit?.Name).OfType<string>(),
        ];
        return access with
        {
            Ended = false,
            Invalid = listed?.List.Error is not null || AllowLabel.Read(container.Labels?.Allow ?? "").Problem != null,
            Allow = policy is null ? null : string.Join(", ", policy.LetsIn),
            Egress = listed?.List.ToString(),
            ExitHosts = exits.Length == 0 || listed!.IsCutOff ? null : string.Join(", ", exits.Distinct()),
            Bypass = container.IsWatched ? ContainerLists.FindUnwatched(container) : listed?.Bypass,
        };
    }

    private PolicyRow Row(string network, string container) => new(network, container, [], egress.IsDryRun, []);

    private IEnumerable<PolicyRow> Policies() =>
        from network in view.Networks.Values.OrderBy(one => one.Record.Name, StringComparer.Ordinal)
        let policy = new NetworkPolicy(network)
        let own = network.Endpoints.Values.Where(one => one.Owner == view.Self && policy.Of(one) is not null)
        from endpoint in own.OrderBy(one => one.Name, StringComparer.Ordinal)
        select Row(network.Record.Name, endpoint.Title) with
        {
            LetsIn = policy.FollowsEgressLists(endpoint)
                ? ["what the containers' egress lists allow"]
                : [.. AllowAddress.Written(endpoint.Record.Allow).Select(rule => rule.ToString())],
            Outside = ToRows(OutsideWay.Of(network, endpoint).Union(WaysPastTheHost(egress.Local.With(endpoint.Id)))),
            Invalid = Problems.Any(one =>
                one.Type == LabelProblems.EntryIgnored && one.Subject == $"{endpoint.Name} {EngineNames.AllowLabel}"),
        };

    /// <summary>The containers without a mesh network that have an allow rule with an address.</summary>
    private IEnumerable<PolicyRow> Unattached() =>
        from container in egress.Local.Unattached
        let rules = container.Labels?.Outside
        where rules is not null
        let guarded = egress.Inbound.Containers.FirstOrDefault(one => one.Endpoints.Contains(container.Endpoints[0]))
        let ports = (guarded?.Published ?? [])
            .Select(port => OutsideWay.Published(port.OnHost, port.InContainer, rules))
        select Row("", container.Name) with
        {
            LetsIn = [.. rules.Rules.Select(rule => rule.ToString())],
            Outside = ToRows(ports.Union(WaysPastTheHost(container))),
            Invalid = AllowLabel.Read(container.Labels!.Allow!).Problem is not null,
        };

    private IEnumerable<PolicyRow> InboundRows()
    {
        ILookup<(string Network, string Name), RefusedRow> refused = history.Refusals(ConnectionDirection.Inbound)
            .ToLookup(
                one => (one.Network, one.Owner.Name),
                one => new RefusedRow(one.Peer, one.What, one.Count) { Last = one.Last });
        IEnumerable<PolicyRow> ended = refused.Select(one => Row(one.Key.Network, one.Key.Name) with { Ended = true });
        return Policies().Concat(Unattached()).UnionBy(ended, row => (row.Network, row.Container))
            .Select(row => row with { Refused = [.. refused[(row.Network, row.Container)].Take(RefusalsMax)] });
    }

    private IEnumerable<PolicyRow> OutboundRows()
    {
        ILookup<string, ConnectionRecord> refused =
            history.Refusals(ConnectionDirection.Outbound).ToLookup(one => one.Owner.Name);
        IEnumerable<PolicyRow> ended =
            refused.Select(same => Row(same.First().Owner.Networks, same.Key) with { LetsOut = "", Ended = true });
        return egress.Containers.OrderBy(one => one.Name, StringComparer.Ordinal)
            .Select(one => Row(one.Network, one.Name) with
            {
                LetsOut = $"{one.List}",
                Invalid = one.List.Error is not null,
            })
            .UnionBy(ended, row => row.Container)
            .Select(row => row with { Refused = Outward(refused[row.Container]) });
    }

    private IEnumerable<PolicyRow> ExitRows(EgressList served) =>
        from record in history.Refusals(ConnectionDirection.Exit)
        group record by record.Owner.Name into host
        select new PolicyRow("", host.Key, [], DryRun: false, Outward(host)) { LetsOut = $"{served}", IsExit = true };
}
