using MeshNet.Actors.Health;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Reports the Compose services that have a local volume on several hosts of one network. Each host marks the endpoints
/// of such containers with <see cref="ContainerLabels.LocalData"/>, so only an endpoint that changes is decoded.
/// </summary>
internal sealed class SplitData(ProblemReporter problems)
{
    private readonly SortedDictionary<(NetworkId Network, EndpointId Id), EndpointView> _marked = [];
    private MeshView? _view;

    /// <summary>A container's replicated labels, with its project, and with the mark if it needs one.</summary>
    public static ContainerLabels Mark(
        ContainerLabels replicated, EngineContainerDetails container, IContainerProcesses processes)
    {
        ImmutableSortedDictionary<string, string> labels = container.Labels;
        if (!labels.TryGetValue(ComposeNames.ProjectLabel, out string? project))
        {
            return replicated;
        }

        // DNS needs the project, whichever labels the settings replicate.
        replicated = replicated.With(ComposeNames.ProjectLabel, Printable.Shorten(project));
        if (container.WritableMounts.IsEmpty
            || !labels.TryGetValue(ComposeNames.ServiceLabel, out string? service)
            || ComposeJob.IsJob(labels)
            || SwitchLabel.Read(labels, EngineNames.SeparateDataLabel) == true
            || processes.FindLocalDirectory(container.ProcessId, container.WritableMounts) is null)
        {
            return replicated;
        }

        return replicated.With(ContainerLabels.LocalData, new ListedService(project, service, Bridge: "").Title);
    }

    public void Follow(MeshView view)
    {
        bool hasChanged = _marked.Count > 0 && !ReferenceEquals(view.Attributes, _view?.Attributes);
        foreach (NetworkId network in view.Networks.ChangedSince(_view?.Networks))
        {
            NetworkView? former = _view?.Networks.GetValueOrDefault(network);
            NetworkView? now = view.Networks.GetValueOrDefault(network);
            hasChanged |= _marked.Count > 0 && !NetworkView.HaveSameServices(former, now);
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

    /// <returns>False if it changes nothing.</returns>
    private bool Put(NetworkId network, EndpointId id, EndpointView? endpoint)
    {
        if (endpoint?.Record.Labels.Has(ContainerLabels.LocalData) != true)
        {
            return _marked.Remove((network, id));
        }

        _marked[(network, id)] = endpoint;
        return true;
    }

    private IEnumerable<Problem> Find(MeshView view) =>
        from marked in _marked
        group marked.Value by (marked.Key.Network, Service: DataCopies.ServiceOf(marked.Value)) into onNetwork
        let network = view.Networks[onNetwork.Key.Network]

        // A restored host's former id has its own problem, and its data is no second copy.
        let copies = DataCopies.HostsOf(network, onNetwork).Where(host => view.RejoinedFrom(host) is null).ToArray()
        where copies.Length > 1
        from host in copies
        group Describe(view, network, host, onNetwork.Key.Service) by onNetwork.Key.Service into hosts
        select ContainerProblems.DataSplit.Raise(hosts.Key, (hosts.Key, Printable.List([.. hosts.Distinct()])));

    private static string Describe(MeshView view, NetworkView network, NodeId host, string service)
    {
        string name = view.Nodes.GetValueOrDefault(host)?.Name ?? host.ToShortString();
        ListedService? removed = network.Uses.GetValueOrDefault(host)?.Services
            .FirstOrDefault(one => one.IsRemoved && one.Title == service);
        return removed?.DataPath.Split('/') switch
        {
            null => name,
            [.., "volumes", var volume, "_data"] => $"{name} (only the volume {volume}, so its clients get no answer)",
            _ => $"{name} (only the directory {removed.DataPath}, so its clients get no answer)",
        };
    }
}
