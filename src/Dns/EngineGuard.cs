using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>
/// Tracks the names for which a sandbox's rules let queries reach Docker's resolver. Neighbours come and go often, so
/// the rules follow at the next check, or when a query needs them.
/// </summary>
internal sealed class EngineGuard(NameTable first)
{
    /// <limit of="Containers" beyond="the longest do not resolve">
    /// Names that Docker's resolver answers for a container whose egress list restricts lookups
    /// </limit>
    private const int NamesMax = 1024;

    private volatile string[]? _installed = NamesOf(first);
    private volatile TaskCompletionSource _updated = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Every check asks for the names, and a table changes far less often.</summary>
    private volatile TableNames? _latest;

    /// <summary>Null if all queries may reach the resolver.</summary>
    public string[]? Installed => _installed;

    /// <summary>Completes after the next <see cref="Update"/>.</summary>
    public Task Updated => _updated.Task;

    public bool IsStale(NameTable table) => Wanted(table) != _installed;

    /// <exception cref="IOException">The kernel refused.</exception>
    public void Update(NameTable table, Action<string[]?> install)
    {
        string[]? names = Wanted(table);
        install(names);
        _installed = names;
        Interlocked.Exchange(ref _updated, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <returns>The installed array itself if nothing has changed.</returns>
    private string[]? Wanted(NameTable table)
    {
        if (_latest is not { } latest || !ReferenceEquals(latest.Table, table))
        {
            _latest = latest = new(table, NamesOf(table));
        }

        string[]? names = latest.Names;
        string[]? installed = _installed;
        return names is not null && installed?.SequenceEqual(names) == true ? installed : names;
    }

    private static string[]? NamesOf(NameTable table)
    {
        if (table.Lookups is not { GuardsEngine: true } rules)
        {
            return null;
        }

        IEnumerable<string> listed = rules.ExitServers is null ? rules.ExactNames : [];
        return
        [
            .. table.EngineNames.Union(rules.Neighbours).Union(listed)
                .Where(DnsName.IsValid)
                .OrderBy(name => name.Length)
                .ThenBy(name => name, StringComparer.Ordinal)
                .Take(NamesMax),
        ];
    }

    private sealed record TableNames(NameTable Table, string[]? Names);
}
