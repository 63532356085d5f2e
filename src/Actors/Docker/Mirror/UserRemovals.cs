namespace MeshNet.Actors.Docker.Mirror;

/// <summary>
/// Holds back the mirror of a network that a user has just removed from the engine, although the mesh keeps it. Compose applies a changed definition by removing the
/// network and creating it again. If the mirror took the name first, dockerd would answer that creation itself, and the mesh would never see the new definition.
/// </summary>
/// <param name="window">How long the user has to create the network again.</param>
internal sealed class UserRemovals(TimeSpan window)
{
    private const string ComposeProject = "com.docker.compose.project";

    /// <summary><c>compose down</c> removes a network at once after its last container.</summary>
    private static readonly TimeSpan s_downGap = TimeSpan.FromSeconds(1);

    /// <summary>After <c>compose down</c>, the network has to be back before a following <c>up</c> looks for it. A redefinition by Compose is quicker still.</summary>
    private static readonly TimeSpan s_windowAfterDown = TimeSpan.FromMilliseconds(30);

    private static readonly TimeSpan s_memory = TimeSpan.FromSeconds(30);

    /// <summary>By engine network: its stopped containers that still exist, and when the last one was destroyed.</summary>
    private readonly SortedDictionary<string, Users> _left = new(StringComparer.Ordinal);
    private readonly SortedDictionary<NetworkId, Removal> _removed = [];

    /// <summary>When the next hold ends; null if there is none.</summary>
    public TimeSpan? NextEnd(TimeSpan now) => _removed.Values.Where(removal => removal.Until > now).Min(removal => (TimeSpan?)removal.Until);

    public bool Holds(NetworkId network, TimeSpan now) => _removed.TryGetValue(network, out Removal? removal) && now < removal.Until;

    public bool IsRecent(NetworkId network, TimeSpan now) => _removed.TryGetValue(network, out Removal? removal) && now - removal.At < s_memory;

    public void Observe(EngineEvent happened, TimeSpan now)
    {
        if (happened is { Kind: EngineEventKind.NetworkDisconnected, Driver: EngineNames.Driver })
        {
            _left.TryAdd(happened.NetworkId, new(new(StringComparer.Ordinal), null));
            _left[happened.NetworkId].Stopped.Add(happened.ContainerId);
        }
        else if (happened.Kind == EngineEventKind.ContainerDestroyed)
        {
            foreach ((string network, (SortedSet<string> stopped, _)) in _left.ToArray())
            {
                if (stopped.Remove(happened.ContainerId) && stopped.Count == 0)
                {
                    _left[network] = new(stopped, now);
                }
            }
        }
    }

    /// <summary>The mesh has dropped the network's binding. dockerd has yet to finish the removal and answer the user.</summary>
    public void Begin(NetworkId network, EngineNetwork engine, TimeSpan now)
    {
        if (window == TimeSpan.Zero || (_removed.TryGetValue(network, out Removal? known) && known.EngineId == engine.Id))
        {
            return;
        }

        foreach (NetworkId old in _removed.Keys.Where(id => !IsRecent(id, now)).ToArray())
        {
            _removed.Remove(old);
        }

        bool isDown = engine.Labels.ContainsKey(ComposeProject) && _left.TryGetValue(engine.Id, out Users? left) && left.Stopped.Count == 0 && now - left.EmptiedAt < s_downGap;
        _removed[network] = new(engine.Id, now, now + window, isDown);
    }

    /// <summary>dockerd has finished a removal, so the user's next command can come from now on.</summary>
    public void End(string engineId, TimeSpan now)
    {
        _left.Remove(engineId);
        foreach ((NetworkId network, Removal removal) in _removed.Where(entry => entry.Value.EngineId == engineId).ToArray())
        {
            _removed[network] = removal with { Until = now + (removal.IsDown ? s_windowAfterDown : window) };
        }
    }

    /// <summary>The user has created the network again as it was, and is about to use it.</summary>
    public void Release(NetworkId network)
    {
        if (_removed.TryGetValue(network, out Removal? removal))
        {
            _removed[network] = removal with { Until = TimeSpan.Zero };
        }
    }

    /// <summary>Events may be lost from now on.</summary>
    public void Interrupt() => _left.Clear();

    private sealed record Users(SortedSet<string> Stopped, TimeSpan? EmptiedAt);

    private sealed record Removal(string EngineId, TimeSpan At, TimeSpan Until, bool IsDown);
}
