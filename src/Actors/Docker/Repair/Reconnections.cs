using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// The containers that were running when this host rejoined. Their addresses stay with its former id (I1), and a new
/// connection gives them new ones without stopping them (I17). Each connection is known by its former endpoint's id.
/// </summary>
internal sealed class Reconnections(IDurableStore store)
{
    /// <summary>
    /// Docker forgets the settings at the disconnection, so they are stored from before that until a connection
    /// succeeds. The next daemon repeats both steps, because Docker may still be in the middle of either.
    /// </summary>
    private readonly ContainerRows<Reconnection> _begun =
        new(store, Buckets.Reconnections, Reconnection.Decode, Reconnection.Encode);

    /// <summary>A listing that began before a step ended still has its endpoint.</summary>
    private readonly SortedSet<string> _done = new(StringComparer.Ordinal);
    private CutOffListed? _listed;

    /// <summary>The connections that are still to be renewed.</summary>
    public IEnumerable<CutOffContainer> Due =>
        CutOff.ExceptBy(_done, one => one.EndpointId)
            .UnionBy(_begun.ById.Values.Select(one => one.Container), one => one.EndpointId);

    /// <summary>A clone's containers would be refused for their names, and then be without a network.</summary>
    private ImmutableArray<CutOffContainer> CutOff =>
        _listed is { View.Rejoin: RejoinStage.Pending or RejoinStage.Finished } ? _listed.Containers : [];

    public void Follow(CutOffListed listed)
    {
        _listed = listed;
        _done.IntersectWith(listed.Containers.Select(one => one.EndpointId));
    }

    /// <summary>Notes that a container's next connection is being renewed.</summary>
    /// <returns>Null if none of its connections can be renewed now.</returns>
    public Reconnection? Begin(string id, StoredContainer stored)
    {
        foreach (CutOffContainer container in Due.Where(one => one.Id == id).ToArray())
        {
            Reconnection? begun = _begun.ById.GetValueOrDefault(container.EndpointId);
            ConfiguredNetwork? present = stored.Networks.FirstOrDefault(one => one.Name == container.Network);
            ConfiguredNetwork? settings = begun?.Settings ?? present;
            if (settings is null || (present is not null && !stored.Running) || IsRemoved(settings))
            {
                End(container);
            }
            else if (begun is not null || !AwaitsAddress(settings))
            {
                _begun.Put(container.EndpointId, new(container, settings));
                return _begun.ById[container.EndpointId];
            }
        }

        return null;
    }

    public void End(CutOffContainer container)
    {
        _begun.KeepOnly(key => key != container.EndpointId);
        _done.Add(container.EndpointId);
    }

    /// <exception cref="StoreException">The next call tries again.</exception>
    public void Save() => _begun.Save();

    private bool IsRemoved(ConfiguredNetwork network) =>
        _listed?.View is { IsSynced: true } view
        && view.Nodes.ContainsKey(view.Self)
        && view.Networks.Values.OpenByName(network.Name) is null;

    /// <summary>A fixed address is still taken, so the container would be left without a network.</summary>
    private bool AwaitsAddress(ConfiguredNetwork network) =>
        _listed?.View.Rejoin == RejoinStage.Pending
        && (network.MacAddress.Length > 0 || network.ValuesOf("--ip").Any() || network.ValuesOf("--ip6").Any());
}

/// <summary>The containers that a listing has found cut off.</summary>
internal sealed record CutOffListed(MeshView View, ImmutableArray<CutOffContainer> Containers);
