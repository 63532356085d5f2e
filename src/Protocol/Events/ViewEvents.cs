namespace MeshNet.Protocol.Events;

/// <summary>The events between two views of one node, for the mesh's networks and this host's containers. Other hosts report their own.</summary>
public static class ViewEvents
{
    public static ImmutableArray<MeshEvent> Between(MeshView before, MeshView after) =>
    [
        .. Networks(before, after),
        .. Endpoints(before, after),
        .. Paths(before, after),
        .. ProblemEvents.Between(EventKind.ConflictBegan, EventKind.ConflictEnded, before.Conflicts, after.Conflicts),
    ];

    /// <summary>No network events before the first sync: the networks learnt until then are not new.</summary>
    public static IEnumerable<MeshEvent> Networks(MeshView before, MeshView after)
    {
        IReadOnlyList<NetworkId> changed = before.IsSynced ? after.Networks.ChangedSince(before.Networks) : [];
        foreach (NetworkView network in changed.Where(id => IsOpen(after, id) && !IsOpen(before, id)).Select(id => after.Networks[id]))
        {
            string creator = network.DepartedCreator ?? NameOf(after, network.Owner);
            yield return Of(network, EventKind.NetworkCreated, $"was created on {creator}");
        }

        foreach (NetworkView network in changed.Where(id => IsOpen(before, id) && !IsOpen(after, id)).Select(id => before.Networks[id]))
        {
            yield return Of(network, EventKind.NetworkRemoved, "was removed");
        }
    }

    private static IEnumerable<MeshEvent> Paths(MeshView before, MeshView after)
    {
        (HostPaths former, HostPaths current) = (new(before), new(after));
        return !before.IsSynced || HostPaths.AreSame(before, after) || !before.Nodes.ContainsKey(after.Self) || !after.Nodes.ContainsKey(after.Self) ? [] :
            from host in after.Nodes
            let isPlain = current.IsPlain(after.Self, host.Key)
            where host.Key != after.Self && before.Nodes.ContainsKey(host.Key) && isPlain != former.IsPlain(after.Self, host.Key)
            select new MeshEvent(EventKind.PathEncryptionChanged, host.Value.Name, $"the path to {host.Value.Name} is now {(isPlain ? "in clear" : "inside WireGuard")}");
    }

    private static MeshEvent Of(NetworkView network, EventKind kind, string what) =>
        new(kind, network.Record.Name, $"{network.Title} {what}") { Correlation = network.Id.ToShortString() };

    private static bool IsOpen(MeshView view, NetworkId network) => view.Networks.GetValueOrDefault(network) is { Closing: false };

    private static IEnumerable<MeshEvent> Endpoints(MeshView before, MeshView after)
    {
        foreach (NetworkId id in after.Networks.ChangedSince(before.Networks))
        {
            NetworkView? former = before.Networks.GetValueOrDefault(id);
            NetworkView? current = after.Networks.GetValueOrDefault(id);
            // This host's containers, once Docker has reported their names.
            ItemChange<EndpointId, EndpointView>[] own =
                [.. NetworkView.EndpointChanges(former, current).Where(change => (change.New ?? change.Old)!.Owner == after.Self)];
            foreach ((_, EndpointView? old, EndpointView? now) in own.Where(change => Named(change.New) is not null))
            {
                if (Change(Named(old), now!.Record) is { } kind)
                {
                    yield return Of(now!, kind, $"has {Place(now!, current!)}{Health(now!)}");
                }
            }

            foreach ((_, EndpointView? old, _) in own.Where(change => Named(change.Old) is not null && Named(change.New) is null))
            {
                yield return Of(old!, EventKind.EndpointEnded, $"no longer has {Place(old!, former!)}");
            }
        }
    }

    private static EndpointRecord? Named(EndpointView? endpoint) => endpoint?.Record is { Name.Length: > 0 } record ? record : null;

    private static EventKind? Change(EndpointRecord? former, EndpointRecord current) =>
        former is null ? EventKind.EndpointStarted
        : (former.Name, former.Address, former.Mac, HealthOf(former)) != (current.Name, current.Address, current.Mac, HealthOf(current))
            ? EventKind.EndpointChanged
        : null;

    private static MeshEvent Of(EndpointView endpoint, EventKind kind, string what) =>
        new(kind, endpoint.Name, $"{(endpoint.IsHost ? "endpoint" : endpoint.IsClient ? "client" : "container")} {endpoint.Name} {what}")
        {
            Correlation = endpoint.Id.ToShortString(),
        };

    private static string Place(EndpointView endpoint, NetworkView network) => $"{network.Record.TextOf(endpoint.Address)} in {network.Title}";

    private static string Health(EndpointView endpoint) =>
        HealthOf(endpoint.Record) is var health and not EndpointHealth.None ? $", health {health.ToString().ToLowerInvariant()}" : "";

    /// <summary>Every container is briefly joining, which is not worth an event.</summary>
    private static EndpointHealth HealthOf(EndpointRecord record) =>
        record.Health == EndpointHealth.Joining ? EndpointHealth.None : record.Health.ByDocker();

    private static string NameOf(MeshView view, NodeId node) => view.Nodes.GetValueOrDefault(node)?.Name ?? node.ToShortString();
}
