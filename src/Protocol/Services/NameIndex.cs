namespace MeshNet.Protocol.Services;

/// <summary>One network's endpoints by name and by address. Immutable, and built incrementally from an earlier index.</summary>
public sealed class NameIndex
{
    public static readonly NameIndex Empty = EmptyBy(NamesOf);

    /// <summary>An empty index by <see cref="PolicyNamesOf"/>.</summary>
    public static readonly NameIndex ForPolicy = EmptyBy(PolicyNamesOf);

    private readonly SharedDictionary<EndpointId, EndpointView> _endpoints;
    private readonly ImmutableSortedDictionary<NameText, NamedEndpoints> _names;
    private readonly SharedDictionary<uint, EndpointView> _holders;

    /// <summary>Aliases such as <c>*.app.test</c>, by what follows the asterisk.</summary>
    private readonly ImmutableSortedDictionary<NameText, string> _wildcards;
    private readonly Func<EndpointView, IEnumerable<string>> _namesOf;

    private NameIndex(
        SharedDictionary<EndpointId, EndpointView> endpoints,
        ImmutableSortedDictionary<NameText, NamedEndpoints> names,
        SharedDictionary<uint, EndpointView> holders,
        ImmutableSortedDictionary<NameText, string> wildcards,
        Func<EndpointView, IEnumerable<string>> namesOf)
    {
        _endpoints = endpoints;
        _names = names;
        _holders = holders;
        _wildcards = wildcards;
        _namesOf = namesOf;
    }

    /// <param name="name">In lower case.</param>
    public NamedEndpoints this[NameText name] => _names.GetValueOrDefault(name, NamedEndpoints.None);

    public EndpointView? HolderOf(uint address) => _holders.GetValueOrDefault(address);

    /// <summary>The alias that covers every name with this end, such as <c>.app.test</c>; null if none does.</summary>
    public string? WildcardFor(NameText end) => _wildcards.GetValueOrDefault(end);

    /// <summary>All names of an endpoint, healthy or not, the preferred PTR name first.</summary>
    public static IEnumerable<string> CalledBy(EndpointView endpoint)
    {
        EndpointRecord record = endpoint.Record;
        IEnumerable<string> names = endpoint.NameLoses ? [] : [record.Name];
        return names.Concat(AliasesOf(record)).Append(EndpointRecord.ShortId(record.ContainerId))
            .Where(name => name.Length > 0);
    }

    /// <summary>An endpoint's distinct names, in lower case.</summary>
    public static IEnumerable<string> NamesOf(EndpointView endpoint) => CalledBy(endpoint).Select(NameComparer.Fold).Distinct(StringComparer.Ordinal);

    /// <summary>The aliases that resolve to an endpoint.</summary>
    public static ImmutableArray<string> AliasesOf(EndpointRecord record) =>
        record.Kind == EndpointKind.Job ? [] : record.Aliases;

    /// <summary>The names that allow rules know it by. A job may connect wherever its service may.</summary>
    public static IEnumerable<string> PolicyNamesOf(EndpointView endpoint) =>
        NamesOf(endpoint).Union(endpoint.Record.Aliases.Select(NameComparer.Fold), StringComparer.Ordinal);

    /// <summary>The index for a new set of endpoints; cheapest for a later state of the same network.</summary>
    public NameIndex Next(SharedDictionary<EndpointId, EndpointView> endpoints)
    {
        ImmutableSortedDictionary<NameText, NamedEndpoints>.Builder names = _names.ToBuilder();
        SharedDictionary<uint, EndpointView> holders = _holders;
        ImmutableSortedDictionary<NameText, string> wildcards = _wildcards;
        foreach ((_, EndpointView? old, EndpointView? now) in endpoints.ChangesSince(_endpoints))
        {
            foreach (string name in old is null ? [] : _namesOf(old))
            {
                Put(name, names[name].Without(old!));
            }

            foreach (string name in now is null ? [] : _namesOf(now))
            {
                Put(name, names.GetValueOrDefault(name, NamedEndpoints.None).With(now!));
            }

            if (old is not null && holders.GetValueOrDefault(old.Address)?.Id == old.Id)
            {
                holders = holders.Remove(old.Address);
            }

            if (now is { HasAddress: true })
            {
                holders = holders.Put(now);
            }
        }

        return new(endpoints, names.ToImmutable(), holders, wildcards, _namesOf);

        void Put(string name, NamedEndpoints named)
        {
            if (named.Endpoints.IsEmpty)
            {
                names.Remove(name);
            }
            else
            {
                names[name] = named;
            }

            if (name is ['*', '.', _, ..])
            {
                wildcards = named.Endpoints.IsEmpty ? wildcards.Remove(name[1..]) : wildcards.SetItem(name[1..], name);
            }
        }
    }

    private static NameIndex EmptyBy(Func<EndpointView, IEnumerable<string>> namesOf) => new(
        EndpointView.None,
        ImmutableSortedDictionary.Create<NameText, NamedEndpoints>(NameText.Order),
        new(endpoint => endpoint.Address),
        ImmutableSortedDictionary.Create<NameText, string>(NameText.Order),
        namesOf);
}
