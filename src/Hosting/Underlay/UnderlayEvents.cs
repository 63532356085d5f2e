using MeshNet.Linux.Host;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Hosting.Underlay;

/// <summary>Watches netlink for changes to this host's addresses or its underlay link.</summary>
public sealed class UnderlayEvents : IDisposable
{
    private readonly NetworkMonitor _monitor;

    public UnderlayEvents(Func<string> link, Action changed)
    {
        using NetworkNamespace own = NetworkNamespace.OpenCurrent();
        _monitor = NetworkMonitor.Open(own, watchAddresses: true);
        ListenAsync(link, changed).ObserveLoop("the monitor of the underlay");
    }

    public void Dispose() => _monitor.Dispose();

    private async Task ListenAsync(Func<string> link, Action changed)
    {
        try
        {
            await foreach (NetworkEvent happened in _monitor.Events.ReadAllAsync())
            {
                // Links of containers come and go all the time.
                bool matters = happened switch
                {
                    NetworkEvent.AddressChanged or NetworkEvent.EventsLost => true,
                    NetworkEvent.LinkChanged changedLink => changedLink.Link.Name == link(),
                    NetworkEvent.LinkDeleted deleted => deleted.Link.Name == link(),
                    _ => false,
                };
                if (matters)
                {
                    changed();
                }
            }
        }
        catch (IOException)
        {
            // The socket failed; the periodic resync finds any further changes.
            changed();
        }
    }
}
