using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Networks;

/// <summary>The choices for services in all logs. Every host repeats the newest of each in its own log.</summary>
public sealed class ChoiceTable
{
    private readonly SortedDictionary<RecordKey, SortedDictionary<NodeId, ServiceChoice>> _byHost = [];

    /// <summary>Also those that were dropped. The same instance until one changes.</summary>
    public ImmutableSortedDictionary<string, ServiceChoice> Newest { get; private set; } = MeshView.NoChoices;

    /// <inheritdoc cref="MeshView.Choices"/>
    public ImmutableSortedDictionary<string, ServiceChoice> InForce { get; private set; } = MeshView.NoChoices;

    /// <summary>What a host's log has for a service.</summary>
    public ServiceChoice? Of(NodeId host, string service) =>
        _byHost.GetValueOrDefault(ServiceChoice.KeyOf(service))?.GetValueOrDefault(host);

    /// <returns>The choice that was written or deleted.</returns>
    public ServiceChoice Apply(RecordChange change)
    {
        ServiceChoice changed = ServiceChoice.Decode(change.New ?? change.Old);
        _byHost.TryAdd(changed.LogKey, []);
        SortedDictionary<NodeId, ServiceChoice> copies = _byHost[changed.LogKey];
        copies.Remove(change.Owner);
        if (change.New is not null)
        {
            copies.Add(change.Owner, changed);
        }

        ServiceChoice? newest = copies.Values.Aggregate(
            default(ServiceChoice), (best, one) => one.Supersedes(best) ? one : best);
        Newest = With(Newest, newest);
        InForce = With(InForce, newest?.Use is ServiceUse.Host or ServiceUse.All ? newest : null);
        return changed;

        ImmutableSortedDictionary<string, ServiceChoice> With(
            ImmutableSortedDictionary<string, ServiceChoice> choices, ServiceChoice? choice) =>
            choice is null ? choices.Remove(changed.Service) : choices.SetItem(changed.Service, choice);
    }

    /// <summary>Whether a host has yet to drop what it remembers of a service's removed containers.</summary>
    public bool MustForget(NodeId host, string service) => Newest.TryGetValue(service, out ServiceChoice? newest)
        && newest.ForgottenAt > (Of(host, service)?.ForgottenAt ?? 0);

    /// <summary>Leaves out what hosts must forget, so that the command also works while they are off.</summary>
    public ImmutableSortedDictionary<NodeId, NetworkUse> WithoutForgotten(
        ImmutableSortedDictionary<NodeId, NetworkUse> uses) => Newest.IsEmpty ? uses : uses.SetItems(
        from use in uses
        let kept = use.Value.Services.Items.RemoveAll(one => one.IsRemoved && MustForget(use.Key, one.Title))
        where kept.Length < use.Value.Services.Length
        select KeyValuePair.Create(use.Key, use.Value with { Services = kept }));
}
