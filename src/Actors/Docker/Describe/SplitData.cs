using MeshNet.Actors.Health;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Reports the Compose services that have a local volume on several hosts of one network. Each host marks the endpoints
/// of such containers with <see cref="ContainerLabels.LocalData"/>, so only an endpoint that changes is looked at.
/// </summary>
internal sealed class SplitData(ProblemReporter problems)
{
    private readonly SortedDictionary<(NetworkId Network, EndpointId Id), (string Service, NodeId Host)> _marked = [];
    private MeshView? _view;

    /// <summary>A container's replicated labels, with the mark if it needs one.</summary>
    public static ContainerLabels Mark(
        ContainerLabels replicated, EngineContainerDetails container, IContainerProcesses processes)
    {
        ImmutableSortedDictionary<string, string> labels = container.Labels;
        if (container.WritableMounts.IsEmpty
            || !labels.TryGetValue(ComposeNames.ProjectLabel, out string? project)
            || !labels.TryGetValue(ComposeNames.ServiceLabel, out string? service)
            || ComposeJob.IsJob(labels)
            || SwitchLabel.Read(labels, EngineNames.SeparateDataLabel) == true
            || !processes.HasLocalDirectory(container.ProcessId, container.WritableMounts))
        {
            return replicated;
        }

        return replicated.With(ContainerLabels.LocalData, Printable.Shorten($"{project}/{service}"));
    }

    public void Follow(MeshView view)
    {
        bool hasChanged = false;
        foreach (NetworkId network in view.Networks.ChangedSince(_view?.Networks))
        {
            NetworkView? former = _view?.Networks.GetValueOrDefault(network);
            NetworkView? now = view.Networks.GetValueOrDefault(network);
            foreach (ItemChange<EndpointId, EndpointView> change in NetworkView.EndpointChanges(former, now))
            {
                hasChanged |= Put(network, change.Key, change.New);
            }
        }

        _view = view;
        if (hasChanged)
        {
            problems.Report(Find(view));
        }
    }

    public void Clear() => problems.Clear();

    /// <summary>A dead host does not count, because a service is started elsewhere to replace it.</summary>
    private static string? ServiceOf(EndpointView? endpoint) =>
        endpoint is { IsOnDeadHost: false, Record: { Health: not EndpointHealth.Exited, Labels: var labels } }
        && labels.Has(ContainerLabels.LocalData)
            ? labels.Decode()[ContainerLabels.LocalData]
            : null;

    /// <returns>False if it changes nothing.</returns>
    private bool Put(NetworkId network, EndpointId id, EndpointView? endpoint)
    {
        if (ServiceOf(endpoint) is not { } service)
        {
            return _marked.Remove((network, id));
        }

        return _marked.TryAdd((network, id), (service, endpoint!.Owner));
    }

    private IEnumerable<Problem> Find(MeshView view) =>
        from marked in _marked
        group marked.Value.Host by (marked.Key.Network, marked.Value.Service) into onNetwork
        where onNetwork.Any(host => host != onNetwork.First())
        from host in onNetwork
        group host by onNetwork.Key.Service into hosts
        let names = hosts.Distinct().Select(host => view.Nodes.GetValueOrDefault(host)?.Name ?? host.ToShortString())
        let listed = Printable.List([.. names.Order(StringComparer.Ordinal)])
        select ContainerProblems.DataSplit.Raise(hosts.Key, (hosts.Key, listed));
}
