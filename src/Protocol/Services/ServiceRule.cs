namespace MeshNet.Protocol.Services;

/// <summary>
/// Decides who answers a name, for DNS, virtual IPs, ingress, the Docker API, policies and alerts. It first finds the
/// service that the name means, and then that service's containers. Where the operator's meaning is unknown, it takes
/// the answer that cannot send a write to the wrong place (I20, I21). docs/concepts/names.md has the rules.
/// </summary>
public static class ServiceRule
{
    /// <summary>Chooses among the containers of one service, for a client that has not asked by name.</summary>
    public static ServiceAnswer Among(NetworkView network, NodeId client, IEnumerable<EndpointView> endpoints)
    {
        EndpointView[] all = [.. endpoints];
        string[] names = all is [var first, ..] ? SharedNamesOf(first.Record) : [];
        string name = names.OrderBy(one => !network.Choices.ContainsKey(one)).FirstOrDefault("");
        NameHolder[] holders = [.. all.Select(one => NameHolder.Of(one, name))];
        ServiceAnswer answer = new(name, NameReason.Only, EndpointsOf(holders));
        return ChooseContainers(network, client, answer, holders, isByName: false);

        static string[] SharedNamesOf(EndpointRecord record) =>
            [.. NameHolder.JoinsOf(record.Labels), .. NameIndex.AliasesOf(record), record.Name];
    }

    /// <summary>Those of the other endpoints of its network that are one service with a container.</summary>
    public static IEnumerable<EndpointView> PeersOf(EndpointView container, IEnumerable<EndpointView> others)
    {
        ILookup<string, EndpointView> byName = others.SelectMany(NameIndex.NamesOf, (one, name) => (one, name))
            .ToLookup(pair => pair.name, pair => pair.one);
        IEnumerable<EndpointView> peers =
            from name in NameIndex.NamesOf(container)
            let holders = byName[name].Prepend(container).Select(one => NameHolder.Of(one, name))
            from peer in ServicesAmong([.. holders])[0].Skip(1)
            select peer.Endpoint!;
        return peers.DistinctBy(one => one.Id);
    }

    internal static ServiceAnswer Resolve(
        NetworkView network, ServiceQuestion question, string name, IEnumerable<NameHolder> all)
    {
        NameHolder[] holders = [.. all.Where(one => Concerns(question, one))];
        NameHolder[][] services = ServicesAmong(holders);
        services = question.Scope == NameScope.VirtualIp ? WithVirtualIp(network, name, services) : services;
        (NameReason reason, NameHolder[] members) = ChooseService(network, question, services);
        bool isOwn = reason == NameReason.OwnProject;
        NameHolder[] asked = [.. members.Where(one => !isOwn || one.Project == question.Project)];

        // The operator's choice has the last word, also over what the client's host has.
        bool mayStayHere = question.OnHost is null && asked.All(one => one.ChoiceIn(network, name) is null);
        if (mayStayHere && StaysOnHost(network, question.Host, asked))
        {
            reason = NameReason.OwnHostFirst;
            members = OnHost(members, question.Host);
            asked = OnHost(asked, question.Host);
        }

        if (mayStayHere && isOwn && question is { IsOnBridge: true, Scope: not NameScope.Copies })
        {
            reason = NameReason.OwnBridge;
            asked = OnHost(asked, question.Host);
        }

        ServiceAnswer answer = new(name, reason, EndpointsOf(members))
        {
            Eligible = EndpointsOf(asked),
            IsOwn = isOwn,
            IsQualified = question.OnHost is not null || question.InProject is not null,
            IsInUse = question.InProject is null ? !EndpointsOf(holders).Addresses.IsEmpty : holders.Length > 0,
            Service = TitleOf(asked, name),
            Projects = services.Length > 1 ? [.. ProjectsOf(holders)] : [],
        };
        bool isOneCopy = question.Scope != NameScope.Copies && question.OnHost is null;
        return isOneCopy ? ChooseContainers(network, question.Host, answer, asked, isByName: true) : answer;
    }

    /// <summary>A removed service keeps its name for its own project, and a removed copy of data for all.</summary>
    private static bool Concerns(ServiceQuestion question, NameHolder holder) =>
        (question.OnHost ?? holder.Host) == holder.Host
        && (question.InProject ?? holder.Project) == holder.Project
        && (!holder.IsRemoved || holder.Listed!.IsCopy || holder.Project == (question.InProject ?? question.Project));

    /// <summary>Each project that has the name from Compose is a service, and all other containers are one.</summary>
    private static NameHolder[][] ServicesAmong(NameHolder[] holders)
    {
        string[] separate = [.. holders.Where(one => one.IsProjectOnly).Select(one => one.Project).Distinct()];

        // The operator gave a container outside Compose that name, and only one project can be meant.
        if (separate is [var only] && holders.All(one => one.Project.Length == 0 || one.Project == only))
        {
            return [holders];
        }

        return
        [
            .. from one in holders
               group one by separate.Contains(one.Project) ? one.Project : "" into service
               select service.ToArray(),
        ];
    }

    /// <summary>A virtual IP belongs to the services whose label asked for it. A reserved one belongs to all.</summary>
    private static NameHolder[][] WithVirtualIp(NetworkView network, string name, NameHolder[][] services)
    {
        ILookup<NodeId, NameHolder> labelled = services.SelectMany(service => service)
            .Where(one => one.Listed is { HasVirtualIp: true })
            .ToLookup(one => one.Host);
        NameHolder[][] asking = [.. services.Where(service => service.Any(HasAsked))];
        return asking.Length > 0 ? asking : services;

        bool HasAsked(NameHolder one) => network.Uses.GetValueOrDefault(one.Host)?.VirtualIps.Contains(name) == true
            && (!labelled.Contains(one.Host) || labelled[one.Host].Contains(one));
    }

    private static (NameReason Reason, NameHolder[] Members) ChooseService(
        NetworkView network, ServiceQuestion question, NameHolder[][] services)
    {
        NameHolder[]? own = Array.Find(services, service => service.Any(IsOfClientsProject));
        if (own is not null || question is { IsOnBridge: true, Scope: not NameScope.VirtualIp })
        {
            return (NameReason.OwnProject, own ?? []);
        }

        NameHolder[][] here = [.. services.Where(service => service.Any(one => IsOn(one, question.Host)))];
        return (services, here) switch
        {
            ([], _) => (NameReason.Unknown, []),
            ([var only], _) => (NameReason.Only, only),
            (_, [var only]) => (NameReason.OnClientsHost, only),
            (_, [_, ..]) when network.Record.DriverOptions.OwnHostFirst =>
                (NameReason.OwnHostFirst, [.. here.SelectMany(service => service)]),
            _ => (NameReason.Ambiguous, []),
        };

        bool IsOfClientsProject(NameHolder one) => one.Project.Length > 0 && one.Project == question.Project;
    }

    /// <summary>Before an import, each host's bridge had only that host's containers.</summary>
    private static bool StaysOnHost(NetworkView network, NodeId host, NameHolder[] holders) =>
        network.Record.DriverOptions.OwnHostFirst
        && holders.Any(one => IsOn(one, host))
        && !holders.Any(one => IsOn(one, host) && one.IsJoinedByLabel);

    /// <summary>Applies the operator's choice, and then keeps the client with one copy of the data.</summary>
    private static ServiceAnswer ChooseContainers(
        NetworkView network, NodeId client, ServiceAnswer answer, NameHolder[] holders, bool isByName)
    {
        string name = answer.Name;
        ServiceChoice[] choices =
        [
            .. holders.Select(one => one.ChoiceIn(network, name)).OfType<ServiceChoice>().Distinct()
                .Where(one => !isByName || one.Use == ServiceUse.All || !IsOnlyElsewhere(network, one, name, holders)),
        ];
        NameHolder[] chosen = [.. holders.Where(one => !IsPassedOver(one))];
        answer = answer with { Eligible = EndpointsOf(chosen), Service = TitleOf(holders, name) };
        answer = choices switch
        {
            [] => answer,
            [{ Use: ServiceUse.All } made, ..] => answer with { Service = made.Service, Copy = CopyReason.ChosenAll },
            [var made, ..] => answer with { Service = made.Service, Copy = CopyReason.ChosenHost, Host = made.Host },
        };

        // A choice for the name that several projects share covers the data of them all.
        if (choices.Any(one => NameComparer.AreOne(one.Service, name))
            || DataCopies.HostsOf(network, answer.Eligible.Endpoints, isByName ? name : null) is not [_, _, ..] copies)
        {
            return answer;
        }

        NodeId host = copies.Contains(client) ? client : copies[0];
        return answer with
        {
            Eligible = EndpointsOf(OnHost(chosen, host)),
            Copy = host == client ? CopyReason.OwnCopy : CopyReason.OldestCopy,
            Host = host,
        };

        bool IsPassedOver(NameHolder one) => one.ChoiceIn(network, name) is { Use: ServiceUse.Host } made
            && made.Host != one.Host
            && choices.Contains(made);
    }

    /// <summary>A name that the chosen host's containers lack, such as a standby's own, keeps its meaning.</summary>
    private static bool IsOnlyElsewhere(NetworkView network, ServiceChoice choice, string name, NameHolder[] holders)
    {
        EndpointView[] running = [.. holders.Select(one => one.Endpoint).OfType<EndpointView>()];
        if (holders.Any(one => one.Host == choice.Host) || DataCopies.IsOfEveryCopy(name, running, network))
        {
            return false;
        }

        ValueArray<ListedService> there = network.Uses.GetValueOrDefault(choice.Host)?.Services ?? [];
        return there.Any(one => one.Bridge.Length == 0 && NameComparer.AreOne(one.Title, choice.Service))
            || running.Any(one => name == EndpointRecord.ShortId(one.Record.ContainerId));
    }

    private static bool IsOn(NameHolder holder, NodeId host) => holder.Host == host && !holder.IsRemoved;

    private static NameHolder[] OnHost(NameHolder[] holders, NodeId host) =>
        [.. holders.Where(one => one.Host == host)];

    private static NamedEndpoints EndpointsOf(NameHolder[] holders) =>
        new([.. holders.Select(one => one.Endpoint).OfType<EndpointView>().OrderBy(one => one.Id)]);

    private static IEnumerable<string> ProjectsOf(NameHolder[] holders) =>
        holders.Select(one => one.Project).Where(one => one.Length > 0).Distinct().Order(StringComparer.Ordinal);

    /// <summary>The Compose service if they all have the same, or else the name that they share.</summary>
    private static string TitleOf(NameHolder[] holders, string name) =>
        holders.Select(one => one.Service).Distinct().ToArray() is [{ Length: > 0 } only] ? only : name;
}
