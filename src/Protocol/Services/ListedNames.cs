using Listing = (MeshNet.Messages.NodeId Host, MeshNet.Messages.ListedService Service);

namespace MeshNet.Protocol.Services;

/// <summary>The services of one network by their names, whether their containers run or not. Immutable.</summary>
internal sealed class ListedNames(
    ImmutableSortedDictionary<NodeId, NetworkUse> uses,
    ImmutableSortedDictionary<NameText, ImmutableArray<Listing>> byName)
{
    public static readonly ListedNames Empty = new(
        ImmutableSortedDictionary<NodeId, NetworkUse>.Empty,
        ImmutableSortedDictionary.Create<NameText, ImmutableArray<Listing>>(NameText.Order));

    /// <param name="name">In lower case.</param>
    public ImmutableArray<Listing> this[NameText name] => byName.GetValueOrDefault(name, []);

    /// <summary>The index for a later state. It costs as much as the hosts that have changed have services.</summary>
    public ListedNames Next(ImmutableSortedDictionary<NodeId, NetworkUse> now)
    {
        if (ReferenceEquals(now, uses))
        {
            return this;
        }

        ImmutableSortedDictionary<NameText, ImmutableArray<Listing>> next = byName;
        foreach (NodeId host in now.KeysChangedSince(uses, (one, other) => one.Services == other.Services))
        {
            ValueArray<ListedService> before = uses.GetValueOrDefault(host)?.Services ?? [];
            ValueArray<ListedService> after = now.GetValueOrDefault(host)?.Services ?? [];
            foreach ((string name, ListedService service) in NamesOf(before.Except(after)))
            {
                ImmutableArray<Listing> rest = next[name].Remove((host, service));
                next = rest.IsEmpty ? next.Remove(name) : next.SetItem(name, rest);
            }

            foreach ((string name, ListedService service) in NamesOf(after.Except(before)))
            {
                next = next.SetItem(name, next.GetValueOrDefault(name, []).Add((host, service)));
            }
        }

        return new(now, next);
    }

    private static IEnumerable<(string Name, ListedService Service)> NamesOf(IEnumerable<ListedService> services) =>
        from service in services
        from name in service.Names.Select(NameComparer.Fold).Distinct()
        select (name, service);
}
