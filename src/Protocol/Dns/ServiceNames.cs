namespace MeshNet.Protocol.Dns;

/// <summary>The Compose services of one network by their names, whether their containers run or not.</summary>
internal sealed class ServiceNames(ImmutableSortedDictionary<NodeId, NetworkUse> uses)
{
    private ImmutableSortedDictionary<NameText, (NodeId Host, ListedService Service)[]> ByName => field ??= (
        from use in uses
        from service in use.Value.Services
        from name in service.Names
        group (use.Key, service) by NameComparer.Fold(name))
        .ToImmutableSortedDictionary(named => (NameText)named.Key, named => named.ToArray(), NameText.Order);

    /// <param name="name">In lower case.</param>
    public (NodeId Host, ListedService Service)[] this[NameText name] => ByName.GetValueOrDefault(name, []);

    /// <summary>This index, unless the uses have changed.</summary>
    public ServiceNames Next(ImmutableSortedDictionary<NodeId, NetworkUse> now) =>
        ReferenceEquals(now, uses) ? this : new(now);
}
