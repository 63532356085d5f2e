using MeshNet.Linux.Host;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Overlay;

/// <summary>Listens to the kernel's events in an overlay's namespace, so that drift is repaired at once and not at the next periodic resync.</summary>
internal sealed class OverlayWatch : IDisposable
{
    private readonly NetworkMonitor _links;
    private readonly NftablesMonitor _rules;
    private volatile ImmutableHashSet<string> _removedPorts = [];
    private volatile bool _hasFailed;

    /// <param name="needsResync">Tells drift from the effects of our own edits.</param>
    /// <param name="changed">Called from any thread.</param>
    public OverlayWatch(NetworkNamespace hidden, Func<NetworkEvent, bool> needsResync, Action changed)
    {
        _rules = NftablesMonitor.Open(
            hidden, table => table is OverlayNames.SpoofingTable or OverlayNames.PolicyTable or OverlayNames.DirectTable or OverlayNames.MulticastTable, changed, IsRemoved);
        _links = NetworkMonitor.Open(hidden, watchTables: true);
        ListenAsync(needsResync, changed).ObserveLoop("the monitor of an overlay");
    }

    public bool IsBroken => _hasFailed || _rules.IsBroken;

    /// <summary>This daemon is about to delete a port with its set elements, which is no reason for a resync.</summary>
    public void ExpectRemoval(string port) => _removedPorts = _removedPorts.Add(port);

    /// <summary>A port of that name is created again, so its next removal is drift.</summary>
    public void ForgetRemoval(string port) => _removedPorts = _removedPorts.Remove(port);

    /// <summary>Call it at each resync, which bounds the number of expected removals.</summary>
    public void ForgetRemovals() => _removedPorts = [];

    public void Dispose()
    {
        _links.Dispose();
        _rules.Dispose();
    }

    private bool IsRemoved(string port) => _removedPorts.Contains(port);

    private bool IsOfRemovedPort(NetworkEvent happened) => happened switch
    {
        NetworkEvent.LinkChanged changed => IsRemoved(changed.Link.Name),
        NetworkEvent.LinkDeleted deleted => IsRemoved(deleted.Link.Name),
        _ => false,
    };

    private async Task ListenAsync(Func<NetworkEvent, bool> needsResync, Action changed)
    {
        try
        {
            while (await _links.Events.WaitToReadAsync())
            {
                // Coalesce events: thousands of entries may be removed at once, and a link is configured in several steps.
                HashSet<int> checkedLinks = [];
                List<NetworkEvent> burst = [];
                while (_links.Events.TryRead(out NetworkEvent? happened))
                {
                    if (!IsOfRemovedPort(happened))
                    {
                        burst.Add(happened);
                    }
                }

                if (burst.Where(happened => happened is not NetworkEvent.LinkChanged change || checkedLinks.Add(change.Link.Index)).Any(needsResync))
                {
                    changed();
                }
            }
        }
        catch (IOException)
        {
            // The socket failed: a resync finds any missed changes and starts a new watch.
            _hasFailed = true;
            changed();
        }
    }
}
