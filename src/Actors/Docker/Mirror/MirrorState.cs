using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>
/// The mesh's networks, the engine's, and the mismatches between them. Updates are incremental, so the cost per network is constant. Immutable, so that the status can be
/// computed lazily.
/// </summary>
internal sealed record MirrorState
{
    private static readonly ImmutableSortedSet<string> s_noIds = [with(StringComparer.Ordinal)];

    public MeshView? View { get; private init; }

    /// <summary>The engine's networks, whatever their driver, by their id.</summary>
    public ImmutableSortedDictionary<string, EngineNetwork> Engine { get; private init; } =
        ImmutableSortedDictionary.Create<string, EngineNetwork>(StringComparer.Ordinal);

    /// <summary>Engine networks that use our network or IPAM driver and are not the sole copy of an open network.</summary>
    public ImmutableSortedSet<string> Unsettled { get; private init; } = s_noIds;

    /// <summary>Engine networks that show a subnet which their mesh network does not have.</summary>
    public ImmutableSortedSet<string> Stale { get; private init; } = s_noIds;

    /// <summary>The mesh's open networks that no network of the engine is bound to.</summary>
    public ImmutableSortedSet<NetworkId> Unbound { get; private init; } = [];

    private ImmutableSortedDictionary<NetworkId, ImmutableSortedSet<string>> Copies { get; init; } =
        ImmutableSortedDictionary<NetworkId, ImmutableSortedSet<string>>.Empty;

    private ImmutableSortedDictionary<string, ImmutableSortedSet<string>> EngineByName { get; init; } =
        ImmutableSortedDictionary.Create<string, ImmutableSortedSet<string>>(StringComparer.Ordinal);

    private ImmutableSortedDictionary<string, ImmutableSortedSet<NetworkId>> MeshByName { get; init; } =
        ImmutableSortedDictionary.Create<string, ImmutableSortedSet<NetworkId>>(StringComparer.Ordinal);

    /// <summary>The engine ids that are bound to a network of the mesh.</summary>
    public ImmutableSortedSet<string> CopiesOf(NetworkId network) => Copies.GetValueOrDefault(network, s_noIds);

    public IEnumerable<EngineNetwork> EngineNamed(string name) => EngineByName.GetValueOrDefault(name, s_noIds).Select(id => Engine[id]);

    /// <summary>A network is bound before the engine shows it.</summary>
    public bool HasCopyNamed(string name) =>
        EngineNamed(name).Any(engine => engine.Driver == EngineNames.Driver)
        || MeshByName.GetValueOrDefault(name, []).Any(id => !View!.Networks[id].Closing && !CopiesOf(id).IsEmpty);

    /// <summary>The open mesh network that matches an engine network.</summary>
    public NetworkView? OriginalOf(EngineNetwork engine) =>
        MeshByName.GetValueOrDefault(engine.Name, []).Select(id => View!.Networks[id]).WhereOpen().FirstOrDefault(network => MirroredNetworks.IsCopy(engine, network));

    public MirrorState With(MeshView view)
    {
        MirrorState state = this with { View = view };
        SortedSet<NetworkId> touched = [.. view.Networks.ChangedSince(View?.Networks)];
        foreach (NetworkId id in touched)
        {
            state = state with
            {
                MeshByName = Move(state.MeshByName, View?.Networks.GetValueOrDefault(id)?.Record.Name, view.Networks.GetValueOrDefault(id)?.Record.Name, id, []),
            };
        }

        IReadOnlyList<string> rebound = view.Bindings.KeysChangedSince(View?.Bindings, (former, now) => former == now);
        foreach (string engineId in rebound)
        {
            if (View is not null && View.Bindings.TryGetValue(engineId, out NetworkId former))
            {
                state = state with { Copies = Set(state.Copies, former, state.CopiesOf(former).Remove(engineId)) };
                touched.Add(former);
            }

            if (view.Bindings.TryGetValue(engineId, out NetworkId now))
            {
                state = state with { Copies = Set(state.Copies, now, state.CopiesOf(now).Add(engineId)) };
                touched.Add(now);
            }
        }

        return rebound.Aggregate(touched.Aggregate(state, (all, id) => all.Evaluate(id)), (all, id) => all.Evaluate(id));
    }

    /// <summary>Replaces the engine's networks.</summary>
    public MirrorState With(ImmutableArray<EngineNetwork> networks) => networks.Aggregate(
        this with { Engine = Engine.Clear(), EngineByName = EngineByName.Clear(), Unsettled = s_noIds, Stale = s_noIds },
        (state, network) => state.With(network.Id, network));

    /// <param name="network">Null: the engine no longer has it.</param>
    public MirrorState With(string engineId, EngineNetwork? network) => (this with
    {
        Engine = network is null ? Engine.Remove(engineId) : Engine.SetItem(engineId, network),
        EngineByName = Move(EngineByName, Engine.GetValueOrDefault(engineId)?.Name, network?.Name, engineId, s_noIds),
    }).Evaluate(engineId);

    private MirrorState Evaluate(NetworkId id)
    {
        bool isUnbound = View!.Networks.GetValueOrDefault(id) is { Closing: false, NameLoses: false, IsIpamOnly: false } && CopiesOf(id).IsEmpty;
        return CopiesOf(id).Aggregate(this with { Unbound = isUnbound ? Unbound.Add(id) : Unbound.Remove(id) }, (state, copy) => state.Evaluate(copy));
    }

    private MirrorState Evaluate(string engineId)
    {
        EngineNetwork? engine = Engine.GetValueOrDefault(engineId);
        return this with
        {
            Unsettled = engine is not null && !IsSettled(engine) ? Unsettled.Add(engineId) : Unsettled.Remove(engineId),
            Stale = engine is not null && IsStale(engine) ? Stale.Add(engineId) : Stale.Remove(engineId),
        };
    }

    private bool IsStale(EngineNetwork engine) =>
        View is not null
        && View.Bindings.TryGetValue(engine.Id, out NetworkId id)
        && View.Networks.TryGetValue(id, out NetworkView? network)
        && MirroredNetworks.PrefixesOf(engine).Except(network.Record.Prefixes).Any();

    private bool IsSettled(EngineNetwork engine)
    {
        if (View is null || !View.Bindings.TryGetValue(engine.Id, out NetworkId id))
        {
            return engine.Driver != EngineNames.Driver && engine.IpamDriver != EngineNames.Driver;
        }

        return engine.Driver != EngineNames.Driver
            || (View.Networks.GetValueOrDefault(id) is { Closing: false, NameLoses: false } known && known.Record.Name == engine.Name && CopiesOf(id).Count == 1);
    }

    private static ImmutableSortedDictionary<string, ImmutableSortedSet<T>> Move<T>(
        ImmutableSortedDictionary<string, ImmutableSortedSet<T>> index, string? from, string? to, T item, ImmutableSortedSet<T> none)
    {
        index = from is null || from == to ? index : Set(index, from, index[from].Remove(item));
        return to is null ? index : Set(index, to, index.GetValueOrDefault(to, none).Add(item));
    }

    private static ImmutableSortedDictionary<TKey, ImmutableSortedSet<T>> Set<TKey, T>(
        ImmutableSortedDictionary<TKey, ImmutableSortedSet<T>> index, TKey key, ImmutableSortedSet<T> items)
        where TKey : notnull => items.IsEmpty ? index.Remove(key) : index.SetItem(key, items);
}
