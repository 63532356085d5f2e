using MeshNet.Linux.Devices;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.OverlayRules;

/// <summary>The nftables table that restricts senders to a host's VXLAN port. It outlives the daemon.</summary>
/// <param name="host">The host.</param>
/// <param name="port">The VXLAN port.</param>
/// <param name="noteFile">Records which table was created, so that it is removed when the port changes. Like the tables, the file must not survive a reboot.</param>
public sealed class UnderlayTable(IHostNamespace host, ushort port, string noteFile)
{
    private readonly NftablesTable _table = new(
        UnderlayRules.Table(port), [UnderlayRules.Strangers, UnderlayRules.Containers], UnderlayRules.Body(port), host.Namespace);

    private readonly Lock _gate = new();
    private Action? _removed;
    private NftablesMonitor? _monitor;
    private bool _isNoted;

    /// <param name="own">This host's underlay address.</param>
    /// <param name="members">The other members' underlay addresses.</param>
    /// <param name="keepsUnknown">Addresses that are already allowed stay allowed.</param>
    /// <param name="forbidden">Addresses that <paramref name="keepsUnknown"/> does not keep.</param>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="IOException">nftables rejected the change, and nothing was changed, or it cannot be monitored.</exception>
    public string? Ensure(
        IPAddress own, IEnumerable<IPAddress> members, bool keepsUnknown, IEnumerable<IPAddress>? forbidden = null)
    {
        ArgumentNullException.ThrowIfNull(own);
        ArgumentNullException.ThrowIfNull(members);
        Note();
        Listen();
        ILookup<bool, IPAddress> byFamily = members.ToLookup(IsIPv6);
        Dictionary<string, ImmutableSortedSet<string>> wanted = new()
        {
            [UnderlayRules.MembersIPv4] = NftablesTable.Elements(byFamily[false]),
            [UnderlayRules.MembersIPv6] = NftablesTable.Elements(byFamily[true]),
            [UnderlayRules.OwnIPv4] = NftablesTable.Elements<IPAddress>(IsIPv6(own) ? [] : [own]),
            [UnderlayRules.OwnIPv6] = NftablesTable.Elements<IPAddress>(IsIPv6(own) ? [own] : []),
        };
        ImmutableSortedSet<string> known = NftablesTable.Elements((forbidden ?? []).Append(own));
        return _table.Ensure(
            wanted, (set, element) => keepsUnknown && set is UnderlayRules.MembersIPv4 or UnderlayRules.MembersIPv6 && !known.Contains(element));
    }

    /// <summary>Whether VXLAN packets from an address are accepted. Without the table all are.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public bool Accepts(IPAddress sender)
    {
        ArgumentNullException.ThrowIfNull(sender);
        return _table.Read() is not { } rules
            || rules.ElementsOf(IsIPv6(sender) ? UnderlayRules.MembersIPv6 : UnderlayRules.MembersIPv4).Contains(sender.ToString());
    }

    /// <summary>Packets dropped since the table was created: from non-members, and from local containers.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public (long Strangers, long Containers) CountRefused()
    {
        string table = _table.Name;
        return (NftablesQueries.Packets(host.Namespace, table, UnderlayRules.Strangers), NftablesQueries.Packets(host.Namespace, table, UnderlayRules.Containers));
    }

    /// <summary>Calls back when part of the table is removed, perhaps by <see cref="Ensure"/> itself. One watch at a time.</summary>
    /// <param name="removed">Should trigger <see cref="Ensure"/>, which also restarts a broken monitor. Null ends the watch.</param>
    public void Watch(Action? removed)
    {
        lock (_gate)
        {
            _monitor?.Dispose();
            (_monitor, _removed) = (null, removed);
            Listen();
        }
    }

    private void Listen()
    {
        lock (_gate)
        {
            if (_removed is null || _monitor is { IsBroken: false })
            {
                return;
            }

            _monitor?.Dispose();
            _monitor = NftablesMonitor.Open(host.Namespace, table => _table.Name.EndsWith(table, StringComparison.Ordinal), _removed);
        }
    }

    private void Note()
    {
        if (_isNoted)
        {
            return;
        }

        string former = File.Exists(noteFile) ? File.ReadAllText(noteFile) : "";
        if (former.Length > 0 && former != _table.Name)
        {
            NftablesTable.Delete(former, host.Namespace);
        }

        Directory.CreateDirectory(Path.GetDirectoryName(noteFile)!);
        File.WriteAllText(noteFile, _table.Name);
        _isNoted = true;
    }

    private static bool IsIPv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;
}
