using Crash = (MeshNet.Messages.NodeId Host, MeshNet.Protocol.Services.CrashedContainer Container);

namespace MeshNet.Protocol.Services;

/// <summary>The worst comes first.</summary>
public enum ServiceState
{
    /// <summary>Its clients have no healthy container, because of a failure.</summary>
    Failed,

    /// <summary>Some of its containers have failed.</summary>
    Degraded,

    /// <summary>No container is ready, and none has failed: they are stopped, paused or starting.</summary>
    Idle,

    Healthy,
}

/// <summary>The one judgement of a service, for <c>meshnet service</c>, status, the page and the webhook.</summary>
/// <param name="Name">The service's title, or the name of a container that belongs to no service.</param>
/// <param name="Containers">Those that run or have crashed, the worst first.</param>
public sealed record ServiceHealth(
    string Name, ImmutableArray<string> Networks, ImmutableArray<ContainerHealth> Containers)
{
    /// <summary>Null for a container that belongs to no service.</summary>
    public MeshService? Service { get; private init; }

    /// <summary>Tells it from all others. Only its network makes a container's name unique.</summary>
    public string Subject => Service is null ? $"{Name} in {Networks[0]}" : Name;

    public IEnumerable<ContainerHealth> Failures => Containers.Where(one => one.HasFailed);

    public int Ready => Containers.Count(one => one.State == ContainerState.Ready);

    /// <summary>Its clients have a container that is ready.</summary>
    public bool Works => InUse.Any(one => one.State == ContainerState.Ready);

    public ServiceState State => Works switch
    {
        false when InUse.Any(one => one is { HasFailed: true, Crash: not { IsOutlived: true } }) => ServiceState.Failed,
        _ when Failures.Any() => ServiceState.Degraded,
        false => ServiceState.Idle,
        true => ServiceState.Healthy,
    };

    /// <summary>Why containers take no requests; empty for a healthy service.</summary>
    public string Cause => State switch
    {
        ServiceState.Healthy => "",
        ServiceState.Idle when InUse.Any() => Printable.List([.. InUse.Select(one => one.Cause)]),
        ServiceState.Idle => Ready > 0 ? KeptReason : "no container runs",
        _ => Printable.List([.. Failures.Select(one => one.Cause)]) + (Ready > 0 && !Works ? $"; {KeptReason}" : ""),
    };

    /// <summary>What to do about the first part of <see cref="Cause"/>; empty if nothing.</summary>
    public string Advice => State switch
    {
        ServiceState.Healthy => "",
        ServiceState.Idle when InUse.Any() => InUse.First().Advice,
        ServiceState.Idle => string.Join("; ", ["start it, if it should run", .. OtherHostsAdvice]),
        _ when Failures.First() is { State: ContainerState.HostDead } lost && KeptAdvice.Length > 0 =>
            $"bring {lost.HostName} back; {KeptAdvice}",
        _ => string.Join("; ", [Failures.First().Advice, .. OtherHostsAdvice]),
    };

    /// <summary>The host with which clients stay, for its data or by choice; null if they use all.</summary>
    private NodeId? KeptHost { get; init; }

    private string KeptReason { get; init; } = "";

    private string KeptAdvice { get; init; } = "";

    private string[] OtherHostsAdvice => KeptAdvice.Length > 0 ? [KeptAdvice] : [];

    private IEnumerable<ContainerHealth> InUse => Containers.Where(one => (KeptHost ?? one.Host) == one.Host);

    /// <summary>Of <see cref="MeshService.All"/> and then of the containers that belong to none.</summary>
    public static ImmutableArray<ServiceHealth> All(MeshView view)
    {
        ImmutableArray<MeshService> services = MeshService.All(view);
        Crash[] crashes = [.. CrashesIn(view)];
        ILookup<string, Crash> byService = crashes
            .SelectMany(one => one.Container.Services, (one, title) => (one, title))
            .ToLookup(pair => pair.title, pair => pair.one, NameComparer.Instance);
        HashSet<(NodeId, string)> members =
        [
            .. services.SelectMany(service => service.Running).Select(KeyOf),
            .. services.SelectMany(service => byService[service.Title]).Select(one => (one.Host, one.Container.Id)),
        ];
        return
        [
            .. services.Select(service => Of(service, byService[service.Title], view)),
            .. OfSingleContainers(view, crashes, members),
        ];
    }

    /// <summary>Those of <see cref="All"/> with a failed container. It costs little while there is none.</summary>
    public static ImmutableArray<ServiceHealth> WithFailures(MeshView view) =>
        CrashesIn(view).Any() || view.Networks.Values.SelectMany(network => network.Endpoints.Values)
            .Any(one => ContainerHealth.StateOf(one) <= ContainerState.HostDead)
            ? [.. All(view).Where(one => one.Failures.Any())]
            : [];

    private static ServiceHealth Of(MeshService service, IEnumerable<Crash> crashes, MeshView view)
    {
        ServiceAnswer? kept = service.Kept;
        string[] networks = [.. service.Parts.Select(part => part.Network.Record.Name)];
        return new(service.Title, Sorted(networks), ContainersOf(service.Running, crashes, view))
        {
            Service = service,
            KeptHost = kept?.Host,
            KeptReason = kept?.Why(view) ?? "",
            KeptAdvice = kept?.Advise(view) ?? "",
        };
    }

    /// <summary>Containers with one name on a network stand in for each other, as after a failover by hand.</summary>
    private static IEnumerable<ServiceHealth> OfSingleContainers(
        MeshView view, Crash[] crashes, HashSet<(NodeId, string)> members)
    {
        ILookup<(string Name, string Network), EndpointView> running = (
            from network in view.Networks.Values.OrderBy(one => one.Record.Name, StringComparer.Ordinal)
            from endpoint in network.Endpoints.Values
            where MeshService.IsServer(endpoint.Record) && endpoint.Name.Length > 0
            where !members.Contains(KeyOf(endpoint))

            // With live-restore, Docker leaves them running at a shutdown. They count as stopped all the same.
            where !endpoint.IsOnDeadHost || !view.DrainOf(endpoint.Owner).ForShutdown
            select (endpoint, Network: network.Record.Name))
            .DistinctBy(one => KeyOf(one.endpoint))
            .ToLookup(one => (one.endpoint.Name, one.Network), one => one.endpoint);
        ILookup<(string Name, string Network), Crash> crashed = crashes
            .Where(one => !members.Contains((one.Host, one.Container.Id)))
            .OrderBy(one => one.Container.Network, StringComparer.Ordinal)
            .DistinctBy(one => (one.Host, one.Container.Id))
            .ToLookup(one => (one.Container.Name, one.Container.Network));
        return from key in running.Select(same => same.Key).Union(crashed.Select(same => same.Key))
               select new ServiceHealth(key.Name, [key.Network], ContainersOf(running[key], crashed[key], view));
    }

    /// <summary>A container that keeps crashing counts as that even in the moments in which it runs.</summary>
    private static ImmutableArray<ContainerHealth> ContainersOf(
        IEnumerable<EndpointView> running, IEnumerable<Crash> crashes, MeshView view) =>
    [
        .. crashes.Select(one => ((one.Host, one.Container.Id), ContainerHealth.Of(one.Container, one.Host, view)))
            .Concat(running.Select(one => (KeyOf(one), ContainerHealth.Of(one, view))))
            .DistinctBy(pair => pair.Item1)
            .Select(pair => pair.Item2)
            .OrderBy(one => one.State)
            .ThenBy(one => one.Cause, StringComparer.Ordinal),
    ];

    private static IEnumerable<Crash> CrashesIn(MeshView view) =>
        from host in view.Nodes.Keys
        from container in CrashedContainer.On(view, host).Concat(CrashedContainer.StoppedByShutdown(view, host))
        where view.Networks.Values.Any(network => network.Record.Name == container.Network)
        select (host, container);

    private static (NodeId, string) KeyOf(EndpointView endpoint) => (endpoint.Owner, endpoint.Record.ContainerId);

    private static ImmutableArray<string> Sorted(string[] names) => [.. names.Distinct().Order(StringComparer.Ordinal)];
}
