namespace MeshNet.Protocol.Services;

/// <summary>
/// Finds the <see cref="ServiceProblems"/> of successive views. It keeps the few endpoints that have data or a choice,
/// so a view costs only its changes.
/// </summary>
public sealed class ServiceCheck
{
    private readonly SortedDictionary<(NetworkId Network, EndpointId Id), EndpointView> _watched = [];
    private MeshView? _view;

    /// <returns>False if the problems are still the same.</returns>
    public bool Follow(MeshView view)
    {
        MeshView? former = ReferenceEquals(_view?.Choices, view.Choices) ? _view : null;
        _view = view;
        if (former is null)
        {
            _watched.Clear();
        }

        bool hasChanged = former is null || NetworkView.HaveServicesChanged(former, view);
        hasChanged |= _watched.Count > 0 && !ReferenceEquals(view.Attributes, former?.Attributes);
        foreach (NetworkId network in view.Networks.ChangedSince(former?.Networks))
        {
            NetworkView? before = former?.Networks.GetValueOrDefault(network);
            NetworkView? now = view.Networks.GetValueOrDefault(network);
            foreach (ItemChange<EndpointId, EndpointView> change in NetworkView.EndpointChanges(before, now))
            {
                hasChanged |= _watched.Remove((network, change.Key));
                if (change.New is { } endpoint && IsWatched(endpoint, view))
                {
                    _watched.Add((network, change.Key), endpoint);
                    hasChanged = true;
                }
            }
        }

        return hasChanged;
    }

    /// <summary>The problems of the last view.</summary>
    public IEnumerable<Problem> Problems() =>
        _view is { } view ? OfCopies(view).Concat(OfReservedNames(view)).DistinctBy(problem => problem.Key) : [];

    private static bool IsWatched(EndpointView endpoint, MeshView view)
    {
        EndpointRecord record = endpoint.Record;
        return record.Labels.Has(ContainerLabels.LocalData)
            || (!view.Choices.IsEmpty && ServicesOf(record, view).Any(view.Choices.ContainsKey));
    }

    private static IEnumerable<string> ServicesOf(EndpointRecord record, MeshView view) =>
        NameIndex.AliasesOf(record).Where(view.Choices.ContainsKey)
            .Where(name => !NameComparer.Instance.Equals(name, record.Labels.Find(ContainerLabels.ProjectOnly)))
            .Union([NameHolder.ServiceOf(record.Labels), .. NameHolder.JoinsOf(record.Labels)], NameComparer.Instance)
            .Where(service => service.Length > 0);

    private IEnumerable<Problem> OfCopies(MeshView view) =>
        from one in _watched
        from service in ServicesOf(one.Value.Record, view)
        group one.Value by (one.Key.Network, service) into same
        let problem = Check(view, view.Networks[same.Key.Network], same.Key.service, same)
        where problem is not null
        select problem;

    private static Problem? Check(
        MeshView view, NetworkView network, string service, IEnumerable<EndpointView> endpoints)
    {
        ServiceAnswer answer = ServiceRule.Among(network, client: default, endpoints);
        if (!NameComparer.AreOne(answer.Service, service))
        {
            // These containers are also checked under the service that decides for them.
            return null;
        }

        EndpointView[] alive = [.. endpoints.Where(one => !one.IsOnDeadHost && !one.HasExited)];
        if (answer is { Copy: CopyReason.ChosenHost, IsWaiting: true } && alive.Length > 0)
        {
            return ServiceProblems.ChosenIsDown.Raise(service, (service, answer.Explain(view)));
        }

        // A restored host's former id has its own problem, and its data is no second copy.
        NodeId[] copies = [.. DataCopies.HostsOf(network, endpoints).Where(host => view.RejoinedFrom(host) is null)];
        if (answer.Copy != CopyReason.OldestCopy || copies.Length < 2)
        {
            return null;
        }

        NodeId likely = copies.FirstOrDefault(host => alive.Any(one => one.Owner == host), copies[0]);
        string hosts = Printable.List([.. copies.Select(Describe)]);
        return ServiceProblems.DataSplit.Raise(service, (service, hosts, ServiceReasons.NameOf(view, likely)));

        string Describe(NodeId host)
        {
            string name = ServiceReasons.NameOf(view, host);
            if (alive.Any(one => one.Owner == host))
            {
                return name;
            }

            bool isDead = endpoints.Any(one => one.Owner == host && one.IsOnDeadHost);
            string state = isDead ? "dead" : RemainsOn(network, host, service);
            return $"{name} ({state}, so its clients get no answer)";
        }
    }

    /// <summary>What a host has of a copy that does not run.</summary>
    private static string RemainsOn(NetworkView network, NodeId host, string service)
    {
        ListedService? removed = network.Uses.GetValueOrDefault(host)?.Services
            .FirstOrDefault(one => one is { IsRemoved: true, IsCopy: true } && one.Title == service);
        if (removed is null)
        {
            return "stopped";
        }

        string data = DataPaths.VolumeOf(removed.DataPath) is { } volume ? $"the volume {volume}" : removed.DataPath;
        return $"only {data}";
    }

    private static IEnumerable<Problem> OfReservedNames(MeshView view) =>
        from network in view.Networks.Values
        from use in network.Uses
        from service in use.Value.Services
        where service is { IsRemoved: true, IsCopy: false }
        let host = ServiceReasons.NameOf(view, use.Key)
        select ServiceProblems.Reserved.Raise(service.Title, (service.Title, host));
}
