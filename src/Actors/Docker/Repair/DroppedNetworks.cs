using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Docker.Repair;

/// <summary>
/// Finds the networks that Docker 29 has dropped from containers at a failed start (docs/internals/design/docker.md).
/// Their settings are stored, because the daemon's own end can be what fails the start.
/// </summary>
/// <param name="readConfig">Returns null for a container that is gone or cannot be read.</param>
internal sealed class DroppedNetworks(IDurableStore store, Func<string, StoredContainer?> readConfig)
{
    private readonly ContainerRows<SavedNetworks> _saved =
        new(store, Buckets.ContainerNetworks, SavedNetworks.Decode, SavedNetworks.Encode);
    private readonly SortedDictionary<string, ExpectedNetworks> _expected = new(StringComparer.Ordinal);

    /// <summary>The containers that are on a mesh network, or have lost one.</summary>
    public IEnumerable<string> Ids => _expected.Keys;

    /// <summary>The containers that have a network to get back, or whose start may have ended.</summary>
    public IEnumerable<string> Unsettled =>
        _expected.Where(one => !one.Value.Restorable.IsEmpty || one.Value.AtRisk is not null).Select(one => one.Key);

    public IEnumerable<Problem> Problems =>
        _expected.Values.SelectMany(one => one.Lost, (one, network) => ToProblem(one.Name, network));

    public ExpectedNetworks? Of(string id) => _expected.GetValueOrDefault(id);

    public void Follow(EngineListing listing, ContainerTable containers)
    {
        bool dropsNetworks = listing.Engine.HasFaultsOf29;
        KeepOnly(id => dropsNetworks && containers.MayHave(id));
        IEnumerable<EngineContainer> known = listing.Containers.Where(one => _saved.ById.ContainsKey(one.Id));
        foreach (EngineContainer row in dropsNetworks ? listing.MeshContainers.UnionBy(known, one => one.Id) : [])
        {
            IEnumerable<string> names = row.References.Select(reference => reference.NetworkName);
            if (Of(row.Id) is not { } expected)
            {
                Adopt(row, listing);
            }
            else if (!expected.Lost.IsEmpty || !expected.All.Select(network => network.Name).SequenceEqual(names))
            {
                Compare(row.Id);
            }
        }
    }

    /// <summary>Notes the networks that a container has as Docker begins to connect it.</summary>
    public void BeginStart(string id)
    {
        _expected.TryAdd(id, new(_saved.ById.GetValueOrDefault(id, new([]))));
        if (Compare(id) is { Running: false } starting)
        {
            _expected[id].AtRisk = [.. starting.Networks];
        }
    }

    /// <param name="atRisk">Its <see cref="ExpectedNetworks.AtRisk"/> before the wait for its start.</param>
    public void EndStart(string id, ConfiguredNetwork[]? atRisk)
    {
        Compare(id);

        // Another start may have begun meanwhile.
        if (Of(id) is { } expected && expected.AtRisk == atRisk)
        {
            expected.AtRisk = null;
        }
    }

    /// <summary>Compares a known container's networks on Docker's disk with those that it should have.</summary>
    public StoredContainer? Compare(string id)
    {
        if (Of(id) is not { } expected || readConfig(id) is not { } container)
        {
            return null;
        }

        expected.Compare(container);
        return container;
    }

    public void KeepOnly(Func<string, bool> exists)
    {
        _saved.KeepOnly(exists);
        Array.ForEach([.. _expected.Keys.Where(id => !exists(id))], id => _expected.Remove(id));
    }

    /// <exception cref="StoreException">The next call tries again.</exception>
    public void Save()
    {
        foreach ((string id, ExpectedNetworks expected) in _expected)
        {
            _saved.Put(id, expected.ToSaved());
        }

        _saved.Save();
    }

    /// <summary>Checks a container that may have been started, and have failed, while no daemon ran.</summary>
    private void Adopt(EngineContainer row, EngineListing listing)
    {
        bool isSaved = _saved.ById.TryGetValue(row.Id, out SavedNetworks? saved);
        if (saved is null)
        {
            // The network mode is all that Docker keeps of a dropped network.
            IEnumerable<EngineNetwork> first = listing.Ours.Where(one => row.NetworkMode == one.Name);
            saved = new([.. first.Select(one => new ConfiguredNetwork(one.Name, []) { IsIncomplete = true })]);
        }

        bool isSuspect = row.Running && (isSaved || row.References.IsEmpty);
        ConfiguredNetwork[]? atRisk = isSuspect ? [.. saved.Networks] : null;
        _expected[row.Id] = new(saved) { AtRisk = atRisk };
        EndStart(row.Id, atRisk);
    }

    public static Problem ToProblem(string container, ConfiguredNetwork network)
    {
        string[] arguments = [.. network.Options, network.Name, container];
        string command = ShellCommand.Of($"docker network connect {arguments}");
        string subject = $"{container} {network.Name}";
        return network.IsIncomplete
            ? DockerProblems.NetworkSettingsLost.Raise(subject, (container, network: network.Name))
            : DockerProblems.NetworkLost.Raise(subject, (container, network: network.Name, command));
    }
}
