using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Egress;

/// <summary>Names the kernel's outbound counts, while their links and addresses still have their containers.</summary>
internal sealed class EgressRecorder(IEgressKernel kernel, ITimeProvider time)
{
    private readonly SortedDictionary<string, RecentLookups> _lookups = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (ConnectionOwner Owner, RefusedLookups Lookups)> _refused =
        new(StringComparer.Ordinal);

    /// <summary>The last refusal of each container that is on a bridge or a routed network, by its id.</summary>
    private readonly SortedDictionary<string, (EgressRule Rule, DateTimeOffset Time)> _lastRefused =
        new(StringComparer.Ordinal);

    private LocalContainer[] _counted = [];

    /// <summary>Whether a container is about to lose its link, so that its counts must be taken first.</summary>
    public bool LosesAny(LocalContainers next) =>
        _counted.Except<LocalContainer>(next.All, ReferenceEqualityComparer.Instance)
            .Any(former => LinksOf(former).Except(next.All.Where(one => one.Id == former.Id).SelectMany(LinksOf)).Any())
        || _refused.Keys.Any(id => !next.All.Any(one => one.Id == id));

    public void Follow(LocalContainers containers)
    {
        _counted = [.. containers.All.Where(one => one.NeedsRules && LinksOf(one).Any())];
        HashSet<string> present = [.. containers.All.Select(one => one.Id)];
        Array.ForEach([.. _lookups.Keys.Where(id => !present.Contains(id))], gone => _lookups.Remove(gone));
        Array.ForEach([.. _refused.Keys.Where(id => !present.Contains(id))], gone => _refused.Remove(gone));
        Array.ForEach([.. _lastRefused.Keys.Except(_counted.Select(one => one.Id))], gone => _lastRefused.Remove(gone));
    }

    public void Note(LocalContainer container, DnsLookup lookup)
    {
        _lookups.TryAdd(container.Id, new());
        _lookups[container.Id].Add(lookup);
    }

    public void NoteRefusal(LocalContainer container, string name)
    {
        _refused.TryAdd(container.Id, (container.AsOwner, new()));
        _refused[container.Id].Lookups.Add(name, time.Now);
    }

    public IEnumerable<Problem> RefusalNotices(IEnumerable<EgressContainer> containers, EgressSite site) =>
        from container in containers
        where _refused.ContainsKey(container.Id)
        let names = _refused[container.Id].Lookups.Since(time.Now - ConnectionHistory.RefusalLifetime)
        where names is [_, ..] && container.IsListReadable
        let named = container.LabelWith(
            names.Select(name => new EgressRule(Subnet: null, IsInternet: true, Ports: null) { Name = name }))
        let any = container.LabelWith(LookupRules.RulesFor(site.Resolvers.FirstOrDefault(IPAddress.Loopback)).First())
        select EgressProblems.LookupRefused.Raise(
            container.Name, (container.Name, string.Join(", ", names), named, any));

    public IEnumerable<Problem> ConnectionNotices(IEnumerable<EgressContainer> containers) =>
        from container in containers
        where _lastRefused.ContainsKey(container.Id) && container.IsListReadable
        let last = _lastRefused[container.Id]
        where time.Now - last.Time < ConnectionHistory.RefusalLifetime
        select EgressProblems.Refused.Raise(
            container.Name, (container.Name, $"{last.Rule}", container.LabelWith(last.Rule)));

    /// <exception cref="IOException">The kernel cannot be read.</exception>
    public ImmutableArray<ConnectionRecord> Take(MeshView view, EgressSite site)
    {
        ImmutableArray<EgressCount> counts = kernel.TakeCounts(
            [.. _counted.SelectMany(LinksOf)],
            [.. _counted.Where(one => one.IsWatched).SelectMany(one => one.Links!.GatewayAddresses)]);
        Lazy<HostPaths> paths = new(() => new(view));
        IEnumerable<ConnectionRecord> lookups =
            from refused in _refused.Values
            from name in refused.Lookups.Take()
            select new ConnectionRecord(
                refused.Owner, ConnectionDirection.Outbound, ConnectionOutcome.Refused, name.Key,
                ConnectionRecord.Lookup, name.Value, time.Now);
        return
        [
            .. counts.Where(count => !count.IsInbound && !IsLookup(count, site))
                .Select(count => RecordOf(count, view, site, paths)),
            .. counts.Where(count => count.IsInbound).SelectMany(RefusalOf),
            .. lookups,
        ];
    }

    private static IEnumerable<int> LinksOf(LocalContainer container) =>
        container.Links?.Outbound.Select(link => link.Index) ?? [];

    /// <summary>A list needs no entry for these.</summary>
    private static bool IsLookup(EgressCount count, EgressSite site) =>
        count is { Outcome: ConnectionOutcome.Allowed, What: "udp/53" or "tcp/53" }
            && site.Resolvers.Contains(count.To);

    private static bool IsFrom(LocalContainer container, EgressCount count) => count.Source is { } source
        ? container.Links!.GatewayAddresses.Contains(source)
        : LinksOf(container).Contains(count.LinkIndex);

    /// <summary>The list tells the name if the lookup was for an alias, or came before this daemon.</summary>
    private ImmutableArray<string> NamesOf(LocalContainer container, IPAddress address)
    {
        ImmutableArray<string> asked = _lookups.GetValueOrDefault(container.Id)?.NamesOf(address) ?? [];
        return asked.AddRange(
            from learned in LinksOf(container).SelectMany(kernel.LearnedBy).Distinct()
            where learned.Address.Equals(address) && !asked.Any(name => DomainPattern.Matches(learned.Pattern, name))
            select learned.Pattern);
    }

    /// <summary>The address that a proxy gives its client would only mislead.</summary>
    private IEnumerable<ConnectionRecord> RefusalOf(EgressCount count) =>
        from container in _counted
        where container.Links!.Links.Any(link => link.Index == count.LinkIndex)
        let isHidden = ReservedRange.Hosts.Contains(count.To) || count.To.Equals(TransitAddresses.V4.Gateway)
        let client = isHidden ? "a proxy's client" : $"{count.To}"
        select new ConnectionRecord(
            container.AsOwner, ConnectionDirection.Inbound, count.Outcome, client, count.What, count.Packets,
            time.Now - count.Age)
        {
            Network = container.Networks is [var first, ..] ? first.Name : "",
        };

    private ConnectionRecord RecordOf(EgressCount count, MeshView view, EgressSite site, Lazy<HostPaths> paths)
    {
        if (Array.Find(_counted, one => IsFrom(one, count)) is { } container)
        {
            ImmutableArray<string> names = NamesOf(container, count.To);
            bool hasOtherWays = container is { Routed.IsEmpty: false } or { Links.Foreign.IsEmpty: false };
            if (count.Outcome == ConnectionOutcome.Refused && hasOtherWays)
            {
                PortRange? port = PortRange.ParseLabel(count.What);
                EgressRule missing = new(EgressRule.Only(count.To), IsInternet: false, port);
                _lastRefused[container.Id] = (missing, time.Now - count.Age);
            }

            // A name opens none of the host's own addresses, so it must not be suggested for them.
            bool isLocal = site.Local.Any(range => range.Contains(count.To));
            return Of(container.AsOwner, ConnectionDirection.Outbound) with { Names = isLocal ? [] : names };
        }

        string host = view.Nodes.Where(one => paths.Value.AddressesOf(one.Key).Source.Equals(count.Source))
            .Select(one => one.Value.Name)
            .FirstOrDefault($"{count.Source}");
        return Of(new(host, host, Networks: "", IsWatched: false), ConnectionDirection.Exit);

        ConnectionRecord Of(ConnectionOwner owner, ConnectionDirection direction) =>
            new(owner, direction, count.Outcome, $"{count.To}", count.What, count.Packets, time.Now - count.Age);
    }
}
