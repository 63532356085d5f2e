using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>Passes one container's outside lookups to the egress lists' actor. Any thread may call it.</summary>
public sealed class LookupObserver(EndpointId endpoint, EventStream events)
{
    /// <summary>Completes once the container's link has its rules.</summary>
    /// <inheritdoc cref="NameAsked"/>
    /// <returns>Whether the name is the CNAME target of a listed one.</returns>
    public Task<bool> AskAsync(string name, bool countsRefusal)
    {
        TaskCompletionSource<bool> isAlias = new(TaskCreationOptions.RunContinuationsAsynchronously);
        events.Publish(new NameAsked(endpoint, name, countsRefusal, isAlias));
        return isAlias.Task;
    }

    /// <summary>Completes once the lookup is recorded, and its addresses are open if they should be.</summary>
    /// <inheritdoc cref="NameResolved"/>
    public Task ReportAsync(DnsLookup lookup, bool opens)
    {
        TaskCompletionSource handled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        events.Publish(new NameResolved(endpoint, lookup, opens, handled));
        return handled.Task;
    }

    /// <summary>The observers for <see cref="INameServers.WatchLookups"/>.</summary>
    internal static IReadOnlyDictionary<string, LookupObserver> AllOf(
        LocalContainers containers, EventStream events)
    {
        IEnumerable<KeyValuePair<string, LookupObserver>> observers =
            from container in containers.All
            where container.NeedsRules
            from sandbox in container.Endpoints.Select(containers.Sandboxes.GetValueOrDefault).OfType<EndpointSandbox>()
            select KeyValuePair.Create(sandbox.SandboxPath, new LookupObserver(container.Endpoints[0], events));
        return observers.DistinctBy(one => one.Key).ToDictionary();
    }
}

/// <summary>On the event stream: a step in a lookup by a container that is watched or has an egress list.</summary>
public closed record LookupEvent(EndpointId Endpoint);

/// <summary>The container asks for a name that its list does not have.</summary>
/// <param name="CountsRefusal">The lookup is recorded as refused, unless the name is an alias.</param>
public sealed record NameAsked(EndpointId Endpoint, string Name, bool CountsRefusal, TaskCompletionSource<bool> IsAlias)
    : LookupEvent(Endpoint);

/// <param name="Opens">The name is listed, and the container could not have forged the answer.</param>
public sealed record NameResolved(EndpointId Endpoint, DnsLookup Lookup, bool Opens, TaskCompletionSource Handled)
    : LookupEvent(Endpoint);
