using MeshNet.Linux.Host;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Overlay;

/// <summary>Watches the kernel for changes that affect direct and narrow paths: routes, interfaces and the nftables rules of direct mode.</summary>
/// <param name="host">The host's namespace.</param>
/// <param name="isUnderlay">Whether direct paths use the link with that name.</param>
/// <param name="changed">Called from any thread.</param>
public sealed class RouteWatch(NetworkNamespace host, Func<string, bool> isUnderlay, Action changed) : IDisposable
{
    private readonly Lock _gate = new();
    private NetworkMonitor? _routes;
    private NftablesMonitor? _rules;

    /// <summary>Starts watching, or restarts a broken watch.</summary>
    public void Ensure()
    {
        lock (_gate)
        {
            if (_routes is { Events.Completion.IsCompleted: false } && _rules is { IsBroken: false })
            {
                return;
            }

            Close();
            _rules = NftablesMonitor.Open(host, table => table.StartsWith(OverlayNames.DirectTable, StringComparison.Ordinal), changed);
            _routes = NetworkMonitor.OpenForRoutes(host, watchIPv6: true);
            ListenAsync(_routes).ObserveLoop("the route monitor of direct and narrow paths");
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            Close();
        }
    }

    private void Close()
    {
        _routes?.Dispose();
        _rules?.Dispose();
    }

    private async Task ListenAsync(NetworkMonitor monitor)
    {
        try
        {
            await foreach (NetworkEvent happened in monitor.Events.ReadAllAsync())
            {
                // Ignore container veths: one goes down whenever a container starts or stops on any network.
                bool matters = happened switch
                {
                    NetworkEvent.RoutesChanged or NetworkEvent.EventsLost => true,
                    NetworkEvent.LinkChanged { Link: { IsUp: false } link } =>
                        link.Kind != "veth" || isUnderlay(link.Name) || OverlayNames.IsOurs(link, OverlayNames.DirectLinkPrefix),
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
            // The socket failed: the resync that this triggers starts a new watch.
            changed();
        }
    }
}
