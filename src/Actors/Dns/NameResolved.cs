using MeshNet.Actors.Docker;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>On the event stream: a container that is watched or has an egress list has looked up a name.</summary>
/// <param name="Opened">The reply waits for this, so that the first connection passes. Null if it need not.</param>
public sealed record NameResolved(EndpointId Endpoint, DnsLookup Lookup, TaskCompletionSource? Opened)
{
    /// <summary>The observers for <see cref="INameServers.WatchLookups"/>.</summary>
    internal static ImmutableSortedDictionary<string, Func<DnsLookup, Task>> ObserversOf(
        LocalContainers containers, EventStream events)
    {
        IEnumerable<KeyValuePair<string, Func<DnsLookup, Task>>> observers =
            from container in containers.All
            where container.NeedsRules
            from sandbox in container.Endpoints.Select(containers.Sandboxes.GetValueOrDefault).OfType<EndpointSandbox>()
            select KeyValuePair.Create(sandbox.SandboxPath, (DnsLookup lookup) => Publish(container, lookup, events));
        return observers.DistinctBy(one => one.Key).ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    private static Task Publish(LocalContainer container, DnsLookup lookup, EventStream events)
    {
        // Any name may be the alias of a listed one.
        bool hasNames = container.NetworkLists.Select(one => one.List)
            .Append(container.Labels?.Egress ?? EgressList.None)
            .Any(list => list.Rules.Any(rule => rule.Name is not null));
        TaskCompletionSource? opened =
            hasNames || container.Labels is null ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
        events.Publish(new NameResolved(container.Endpoints[0], lookup, opened));
        return opened?.Task ?? Task.CompletedTask;
    }
}
