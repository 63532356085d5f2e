using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Dns;

/// <summary>The DNS tables of this host's networks in the latest view. An unchanged network keeps its table.</summary>
internal sealed class NameTables(ActorSystem system)
{
    private readonly SortedDictionary<NetworkId, (NetworkView View, HostLabels Hosts, NetworkNames Names)> _networks = [];
    private MeshView? _view;

    /// <summary>Null until a table needs the labels of the last view's hosts.</summary>
    private HostLabels? _hosts;

    /// <inheritdoc cref="NameTable.OnAmbiguous"/>
    public Action<NetworkId, string> OnAmbiguous { get; } = new AmbiguousLookups(system).Note;

    /// <summary>False until the first view.</summary>
    public bool AreKnown => _view is not null;

    /// <summary>Takes a view, unless it is older than the last one.</summary>
    /// <returns>The networks whose tables are stale.</returns>
    public IReadOnlySet<NetworkId> Update(MeshView view)
    {
        SortedSet<NetworkId> changed = [];
        if (view.Revision < _view?.Revision)
        {
            return changed;
        }

        MeshView? last = _view;
        _view = view;
        if (!ReferenceEquals(last?.Nodes, view.Nodes) || HasOtherNearHosts(last, view))
        {
            _hosts = null;
            changed.UnionWith(_networks.Keys);
        }

        foreach (NetworkId network in view.Networks.KeysChangedSince(last?.Networks, HaveSameNames))
        {
            changed.Add(network);
            if (!view.Networks.ContainsKey(network))
            {
                _networks.Remove(network);
            }
        }

        return changed;
    }

    private bool HasOtherNearHosts(MeshView last, MeshView view) =>
        _hosts is not null && !HostPaths.AreSame(last, view) && !_hosts.Near.SequenceEqual(HostLabels.NearIn(view));

    /// <summary>Containers that were only registered, or were removed without having run, do not change a network's names.</summary>
    private static bool HaveSameNames(NetworkView former, NetworkView now) =>
        ReferenceEquals(former.Record, now.Record) && ReferenceEquals(former.Endpoints, now.Endpoints)
        && former.VirtualIps == now.VirtualIps && NetworkView.HaveSameServices(former, now);

    /// <summary>Networks that the view does not hold (yet, or any more) are left out.</summary>
    public NameTable Table(Sandbox sandbox, LocalContainers local)
    {
        ContainerDns container = sandbox.Container ?? ContainerDns.Pending;
        return new(
            sandbox.Endpoints.Values.Distinct().Select(Names).OfType<NetworkNames>(),
            sandbox.Links.Values.SelectMany(links => links),
            local.Dns.IsStale ? container with { IsPending = false } : container,
            sandbox.Place.EngineResolver ? local.Dns.LocalNames : LocalNames.Empty)
        {
            Lookups = sandbox.Lookups,
            OnAmbiguous = OnAmbiguous,

            // At a boot, Docker's API answers only after the containers have started.
            Project = ProjectOf(sandbox) ?? sandbox.Endpoints.Keys.Max(own => local.With(own)?.Labels?.Project),
            Own = [.. sandbox.Endpoints.Keys],
        };
    }

    /// <summary>Null for a network that the view does not hold.</summary>
    public NetworkNames? Names(NetworkId network)
    {
        if (_view?.Networks.GetValueOrDefault(network) is not { } view)
        {
            return null;
        }

        _hosts ??= HostLabels.WithPaths(_view);
        if (!_networks.TryGetValue(network, out (NetworkView View, HostLabels Hosts, NetworkNames Names) known) || !HaveSameNames(known.View, view) || known.Hosts != _hosts)
        {
            _networks[network] = known = (view, _hosts, new(view, known.Names, _hosts));
        }

        return known.Names;
    }

    /// <inheritdoc cref="NameTable.Project"/>
    private string? ProjectOf(Sandbox sandbox)
    {
        EndpointRecord[] described =
        [
            .. from own in sandbox.Endpoints
               let record = _view?.Networks.GetValueOrDefault(own.Value)?.Endpoints.GetValueOrDefault(own.Key)?.Record
               where record is { Health: not EndpointHealth.Joining }
               select record,
        ];
        return described.Select(record => record.Labels.Find(ComposeNames.ProjectLabel) ?? "").Max();
    }
}
