using MeshNet.Contracts;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Services;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Resolves a trace's two containers by name, alias, <c>name.network</c>, address or id prefix.</summary>
public static class TraceSearch
{
    /// <summary>A shorter prefix could be an ordinary word.</summary>
    private const int IdDigitsMin = 8;

    private const int ListedMax = 10;

    /// <summary>Like <see cref="Find"/>, but also for services, virtual IPs, ports and what features know.</summary>
    /// <param name="to">As <see cref="TraceTarget"/> reads it.</param>
    /// <exception cref="ControlException">As there, or the virtual IP has no backend.</exception>
    public static TraceEnds FindEnds(MeshView view, string from, string to, params IFeatureTrace[] features)
    {
        TraceTarget target = TraceTarget.Parse(to);
        bool isContainer = Matches(view, target.Name).Any(found => !found.Endpoint.IsHost);
        bool isFromHost = from == TraceTarget.ThisHost;
        bool isFromOutside = FindOutsider(view, from) is not null;
        IEnumerable<IFeatureTrace> fitting = features.Where(one => one.StartsOutside == isFromOutside);
        foreach (IFeatureTrace feature in isFromHost || isFromOutside || !isContainer ? fitting : [])
        {
            if (feature.FindEnds(view, from, target) is { } ends)
            {
                return ends;
            }
        }

        return isFromHost
            ? throw ControlException.BadRequest(
                $"'{target.Name}' is no host or edge, and no ingress port such as 8000 or HOST:8000. "
                + "To trace a container, name its client first: meshnet trace web db:5432")
            : FindContainers(view, from, target.Name) with { Port = target.Port?.ToString() };
    }

    /// <summary>Whether the text stands for an endpoint.</summary>
    public static bool IsKnown(MeshView view, string text) => Matches(view, text).Length > 0;

    /// <returns>Null unless the text is an address that is in none of the mesh's networks.</returns>
    /// <exception cref="ControlException">It is a range of addresses.</exception>
    public static IPAddress? FindOutsider(MeshView view, string text)
    {
        if (IPNetwork.TryParse(text, out IPNetwork range))
        {
            throw ControlException.BadRequest($"{range} is a range: name one address, such as {range.BaseAddress}");
        }

        return AddressText.Address(text) is { IsIPv4MappedToIPv6: false } address
            && !view.Networks.Values.Any(one => !one.IsIpamOnly && one.Record.HolderOf(address) is not null)
                ? address
                : null;
    }

    /// <summary>All endpoints of a container, or of a service's containers.</summary>
    /// <exception cref="ControlException">There is none.</exception>
    public static (NetworkView Network, EndpointView Endpoint)[] FindContainer(MeshView view, string text)
    {
        HashSet<EndpointId> matches = [.. Matches(view, text).Select(found => found.Endpoint.Id)];
        Found[] all = [.. All(view)];
        HashSet<string> ids =
            [.. all.Where(one => matches.Contains(one.Endpoint.Id)).Select(one => one.Endpoint.Record.ContainerId)];
        ids.Remove("");
        IEnumerable<Found> found =
            all.Where(one => matches.Contains(one.Endpoint.Id) || ids.Contains(one.Endpoint.Record.ContainerId));
        return matches.Count > 0
            ? [.. found.Select(one => (one.Network, one.Endpoint))]
            : throw NoPair(view, (text, []), (text, []));
    }

    /// <summary>A container by any of its endpoints; of a service, one container.</summary>
    public static EndpointView FindOne(MeshView view, string text) =>
        Sources(view, text).FirstOrDefault()?.Endpoint ?? throw NoPair(view, (text, []), (text, []));

    /// <summary>On each network, one container stands for a service: a local one if there is any.</summary>
    private static Found[] Sources(MeshView view, string text) =>
    [
        .. Matches(view, text).OrderBy(found => (!found.IsServing, found.Endpoint.Owner != view.Self))
            .DistinctBy(found => found.Network.Id),
    ];

    /// <returns>Null unless the source shares exactly one network with the destination.</returns>
    private static TraceEnds? FindReplicas(MeshView view, Found[] starts, string to)
    {
        (Found From, Found To)[] pairs = Pairs(starts, Matches(view, to));
        if (pairs.DistinctBy(pair => pair.From.Network.Id).Count() != 1)
        {
            return null;
        }

        pairs = AsResolved(view, pairs, to);
        TraceEnds[] all =
        [
            .. pairs.GroupBy(pair => pair.To.IsServing).MaxBy(same => same.Key)!
                .Select(pair => new TracePair(pair.From.Network, pair.From.Endpoint, pair.To.Endpoint).Show(view)),
        ];
        return all.Length == 1 ? all[0] : all[0] with { Replicas = [.. all.Select(ends => ends.To)] };
    }

    /// <summary>Keeps the containers that the name leads to for this client.</summary>
    private static (Found From, Found To)[] AsResolved(MeshView view, (Found From, Found To)[] pairs, string to)
    {
        ServiceAnswer answer = pairs[0].From.LookUp(to).Answer;
        (Found From, Found To)[] resolved =
            [.. pairs.Where(pair => !answer.IsInUse || answer.Eligible.Contains(pair.To.Endpoint.Id))];
        return resolved.Length > 0 ? resolved : throw ControlException.Conflict(
            $"for {pairs[0].From.Name}, '{to}' leads to no other running container on network "
            + $"{pairs[0].From.Network.Record.Name}: {answer.Explain(view)}. "
            + $"You can also trace one of {List(pairs.Select(pair => pair.To))}",
            RefusalCode.Missing);
    }

    private static (Found From, Found To)[] Pairs(Found[] starts, Found[] ends) =>
    [
        .. from start in starts
           from end in ends
           where start.Network.Id == end.Network.Id && start.Endpoint.Id != end.Endpoint.Id
           select (start, end),
    ];

    private static TraceEnds FindContainers(MeshView view, string from, string to)
    {
        Found[] starts = Sources(view, from);
        (NetworkView Network, string Name, uint Address)[] reserved =
        [
            .. from network in view.Networks.Values
               where !network.IsIpamOnly
               from auxiliary in network.NamedAddresses.DistinctBy(named => NameComparer.Fold(named.Name))
               where to == Ipv4.ToText(auxiliary.Address) || IsName(to, auxiliary.Name, network)
               select (network, auxiliary.Name, auxiliary.Address),
        ];
        if (reserved.SelectMany(one => starts.Where(start => start.Network.Id == one.Network.Id), (one, start) => (one, start)).ToArray() is not [var (vip, client)]
            || client.Bypasses(to, vip.Address))
        {
            // The errors for a client that is ambiguous or on another network list the backends, which are found by name.
            return FindReplicas(view, starts, to)
                ?? Find(view, from, reserved is [var only] ? $"{only.Name}.{only.Network.Record.Name}" : to).Show(view);
        }

        ImmutableArray<uint> addresses = new NetworkNames(vip.Network).VirtualIpsOf(client.AsClient)
            .FirstOrDefault(one => one.Address == vip.Address)?.Containers ?? [];
        TraceEnds[] pairs =
        [
            .. from endpoint in vip.Network.Endpoints.Values
               where endpoint.HasAddress && addresses.Contains(endpoint.Address) && endpoint.Id != client.Endpoint.Id
               orderby endpoint.Name
               select new TracePair(vip.Network, client.Endpoint, endpoint).Show(view),
        ];
        string address = Ipv4.ToText(vip.Address);
        return pairs.Length > 0
            ? pairs[0] with { VirtualIp = new(address, [.. pairs.Select(pair => pair.To)]) }
            : throw ControlException.Conflict(
                $"{address} is reserved as the virtual IP of {vip.Name}, but no {(addresses.IsEmpty ? "" : "other ")}running container has that name. "
                + ShellCommand.Of($"Start one with: --network {vip.Network.Record.Name} --network-alias {vip.Name}"),
                RefusalCode.Missing);
    }

    /// <exception cref="ControlException">No pair matches, or several do; the message lists candidates.</exception>
    public static TracePair Find(MeshView view, string from, string to)
    {
        Found[] starts = Matches(view, from);
        Found[] ends = Matches(view, to);
        (Found From, Found To)[] pairs = Pairs(starts, ends);
        return pairs switch
        {
            [var pair] => new(pair.From.Network, pair.From.Endpoint, pair.To.Endpoint),
            [] => throw NoPair(view, (from, starts), (to, ends)),
            _ => throw ControlException.Conflict(
                $"'{from}' and '{to}' match several containers or networks: {List(pairs.SelectMany(pair => new[] { pair.From, pair.To }))}. Name them like that, or by address",
                RefusalCode.Ambiguous),
        };
    }

    /// <summary>Every pair of the two services' containers, on each network that they share.</summary>
    /// <exception cref="ControlException">No pair matches.</exception>
    public static TracePair[] FindAll(MeshView view, string from, string to)
    {
        Found[] starts = Matches(view, from);
        Found[] ends = Matches(view, to);
        return Pairs(starts, ends) is [_, ..] pairs
            ? [.. pairs.Select(pair => new TracePair(pair.From.Network, pair.From.Endpoint, pair.To.Endpoint))]
            : throw NoPair(view, (from, starts), (to, ends));
    }

    private static Found[] Matches(MeshView view, string text)
    {
        Found[] all = [.. All(view)];
        Found[] called = [.. all.Where(found => found.IsCalled(text))];
        called = called.Length > 0 ? called : [.. all.Where(found => found.IsSharedWith(text))];
        called = called.Length > 0 ? called : [.. all.Where(found => found.IsInProject(text))];
        called = called.Length > 0 ? called : Covering(all, text);
        return called.Length > 0 || text.Length < IdDigitsMin ? called : [.. all.Where(found => found.HasId(text))];
    }

    /// <summary>The containers with the longest alias such as <c>*.app.test</c> that covers a name.</summary>
    private static Found[] Covering(Found[] all, string name) =>
    [
        .. (from found in all
            from alias in NameIndex.AliasesOf(found.Endpoint.Record)
            where alias is ['*', '.', _, ..] && name.EndsWith(alias[1..], StringComparison.OrdinalIgnoreCase)
            group found by alias.Length)
            .OrderByDescending(same => same.Key).Take(1).SelectMany(same => same),
    ];

    private static IEnumerable<Found> All(MeshView view) => All(view, HostLabels.Of(view));

    private static IEnumerable<Found> All(MeshView view, HostLabels hosts) =>
        from network in view.Networks.Values
        where !network.IsIpamOnly
        from endpoint in network.Endpoints.Values
        orderby endpoint.Name, network.Record.Name
        select new Found(network, endpoint, hosts);

    private static ControlException NoPair(MeshView view, (string Text, Found[] Matches) from, (string Text, Found[] Matches) to)
    {
        foreach ((string text, Found[] matches) in new[] { from, to })
        {
            if (matches.Length == 0)
            {
                return Stopped(view, text) ?? ControlException.NotFound($"no running container on the mesh's networks is '{text}'; {Candidates(view, text)}");
            }
        }

        return from.Matches is [var one] && to.Matches is [var other] && one.Endpoint.Id == other.Endpoint.Id
            ? ControlException.BadRequest($"'{from.Text}' and '{to.Text}' are the same container: name two")
            : ControlException.Conflict(
                $"they have no network in common, so they cannot reach each other: {List(from.Matches.Concat(to.Matches))}. "
                + (from.Matches[0].Endpoint.IsContainer
                    ? Connecting(view, from.Matches, to.Matches)
                    : Connecting(view, to.Matches, from.Matches)),
                RefusalCode.BadArgument);
    }

    /// <summary>Names every replica: with only one connected, the next trace passes while the others fail.</summary>
    private static string Connecting(MeshView view, Found[] matches, Found[] others)
    {
        // An internal network is meant to keep an application's back end to itself.
        NetworkView network = others.MinBy(found => found.Network.Record.Internal)!.Network;

        // The same name on another network may belong to another application.
        Found[] replicas = [.. matches.Where(found => found.Network.Id == matches[0].Network.Id)];
        IEnumerable<string> steps =
            from replica in replicas.Take(ListedMax)
            let command = ShellCommand.Of($"docker network connect {network.Record.Name} {replica.Name}")
            group command by replica.Endpoint.Owner into host
            select $"on {TracePair.NameOf(view, host.Key)}: {string.Join(" && ", host)}";
        string advice = replicas.Length switch
        {
            1 => "Connect one to the other's",
            <= ListedMax => "Connect each replica",
            _ => $"Connect all {replicas.Length} replicas. For the first {ListedMax}",
        };
        return $"{advice}, {string.Join("; ", steps)}";
    }

    /// <summary>A stopped container has no endpoint, but its host still reports its use of the network.</summary>
    private static ControlException? Stopped(MeshView view, string text)
    {
        foreach (NetworkView network in view.Networks.Values.Where(network => !network.IsIpamOnly))
        {
            foreach ((NodeId owner, NetworkUse use) in network.Uses)
            {
                if (use.Containers.FirstOrDefault(name => IsName(text, name, network)) is { } stopped)
                {
                    string node = TracePair.NameOf(view, owner);
                    // The replica does not say whether that host's Docker runs.
                    return ControlException.Conflict(
                        $"{stopped} on {node} belongs to network {network.Record.Name}, but is not running. If Docker is down there, start that first. "
                        + $"To fix it, on {node}: docker start {ShellCommand.Word(stopped)}",
                        RefusalCode.Missing);
                }
            }
        }

        return null;
    }

    private static string Candidates(MeshView view, string text)
    {
        Found[] all = [.. All(view)];
        Found[] alike = [.. all.Where(found => found.Name.Contains(text, StringComparison.OrdinalIgnoreCase))];
        return all.Length == 0 ? "none runs there" : $"there are {List(alike.Length > 0 ? alike : all)}";
    }

    private static string List(IEnumerable<Found> some)
    {
        string[] names = [.. some.Select(found => found.ToString()).Distinct()];
        string more = names.Length > ListedMax ? $" and {names.Length - ListedMax} more, see 'meshnet endpoint ls'" : "";
        return string.Join(", ", names.Take(ListedMax)) + more;
    }

    private static bool IsName(string text, string name, NetworkView network) =>
        name.Length > 0 && (NameComparer.AreOne(text, name) || NameComparer.AreOne(text, $"{name}.{network.Record.Name}"));

    private sealed record Found(NetworkView Network, EndpointView Endpoint, HostLabels Hosts)
    {
        public string Name => TracePair.NameOf(Endpoint);

        public bool IsServing => Endpoint.Record.Kind != EndpointKind.Job
            && Endpoint is { IsOnDeadHost: false, Record.Health: EndpointHealth.None or EndpointHealth.Healthy };

        public bool IsCalled(string text) =>
            Endpoint.Record.Aliases.Prepend(Endpoint.Name).Any(name => IsName(text, name, Network) || IsName(text, Hosts.Qualify(name, Endpoint.Owner), Network))
            || (AddressText.Address(text) is { } address && Network.Record.HolderOf(address) == Endpoint.Address);

        public ServiceClient AsClient => ServiceClient.Of(Endpoint, Network);

        public bool IsInProject(string text) => AsClient.Project is { Length: > 0 } project
            && Endpoint.Record.Aliases.Any(name => IsName(text, $"{name}.{project}", Network));

        /// <summary>What a name means to this container on this network.</summary>
        public NameMatch LookUp(string text)
        {
            NetworkNames names = new(Network, hosts: Hosts);
            string name = NameComparer.Fold(text);
            return name.EndsWith($".{names.Name}", StringComparison.Ordinal) && !names.IsContainers(name)
                ? names.Match(name[..^(names.Name.Length + 1)], AsClient with { Bridges = [] })
                : names.Match(name, AsClient);
        }

        /// <summary>Whether the name is in use, but does not lead this container to that virtual IP.</summary>
        public bool Bypasses(string text, uint virtualIp) => LookUp(text) is { Answer.IsInUse: true } match
            && !match.Network.Answer(match, AsClient, asker: []).Addresses.Contains(virtualIp);

        /// <summary>A container that runs in another's network stack has that one's endpoints.</summary>
        public bool IsSharedWith(string text) =>
            Endpoint.Record.Sharers.Any(sharer => IsName(text, sharer.Name, Network));

        public bool HasId(string text) => Endpoint.Record.Sharers.Select(sharer => sharer.ContainerId)
            .Concat([Endpoint.Record.ContainerId, Endpoint.Id.ToString()])
            .Any(id => id.StartsWith(text, StringComparison.OrdinalIgnoreCase));

        public override string ToString() =>
            $"{(Endpoint.Record.Kind == EndpointKind.Replica ? Hosts.Qualify(Name, Endpoint.Owner) : Name)}.{Network.Record.Name} ({Network.Record.TextOf(Endpoint.Address)})";
    }
}
