using MeshNet.Actors.Traffic;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.RtNetlink;
using MeshNet.Linux.Traffic;

namespace MeshNet.Features.Traffic;

internal sealed class TrafficKernel(OverlayHost host) : ITrafficKernel
{
    /// <summary>The links by which frames from other hosts reach an overlay.</summary>
    private static readonly string[] s_uplinks =
        [OverlayNames.Vxlan, OverlayNames.TunnelVxlan, OverlayNames.DirectPort, OverlayNames.FlowCachePort];

    private readonly List<(NetworkId? Network, SenderCounter Counter)> _counters = [];

    public (long Received, long Sent)? ReadInterfaces(int processId) => InterfaceCounters.Of(processId);

    public IReadOnlyDictionary<MacAddress, long> TakeArrivals(NetworkId? network)
    {
        if (network is null)
        {
            return Take(network, host.Namespace, [OverlayNames.PlainTransit, OverlayNames.TunnelTransit]);
        }

        string path = Path.Combine(host.NamespaceDirectory, $"{network}");
        if (!NamespaceFile.IsNamespace(path))
        {
            Dictionary<MacAddress, long> last = CounterOf(network)?.Take() ?? [];
            StopCounting(other => other != network);
            return last;
        }

        using NetworkNamespace overlay = NetworkNamespace.Open(path);
        return Take(network, overlay, s_uplinks);
    }

    public void StopCounting(Func<NetworkId?, bool> isKept)
    {
        foreach ((_, SenderCounter counter) in _counters.Where(one => !isKept(one.Network)))
        {
            counter.Dispose();
        }

        _counters.RemoveAll(one => !isKept(one.Network));
    }

    private SenderCounter? CounterOf(NetworkId? network) => _counters.Find(one => one.Network == network).Counter;

    private Dictionary<MacAddress, long> Take(NetworkId? network, NetworkNamespace inside, string[] links)
    {
        SenderCounter? counter = CounterOf(network);
        if (counter is null)
        {
            counter = new();
            _counters.Add((network, counter));
        }

        counter.Watch(inside, links);
        return counter.Take();
    }
}
