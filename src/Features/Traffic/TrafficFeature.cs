using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Traffic;
using MeshNet.Daemon.Control;
using MeshNet.Protocol.Traffic;

namespace MeshNet.Features.Traffic;

/// <summary>The bytes of each container and each pair of hosts, for <c>meshnet top</c>, the page and metrics.</summary>
public static class TrafficFeature
{
    public static readonly Feature Rates = new(Open)
    {
        Service = mesh => new MeshTraffic(mesh),
        Routes = control => new TrafficApi(control),
        Metrics = Observe,
    };

    /// <limit of="Management" beyond="further ones are summed in one series">
    /// Containers' names in a host's traffic metrics since its daemon started
    /// </limit>
    private const int ContainersMax = 2_000;

    private const string Containers = "meshnet.container";
    private const string Peers = "meshnet.peer.received";

    private static FeatureActor Open(HostResources host) =>
        FeatureActor.Of("traffic", (_, parts) => new TrafficActor(new TrafficKernel(host.Overlays), parts.Mesh));

    private static void Observe(FigureReader read)
    {
        read.AllowSeries(2 * ContainersMax, Containers);
        read.AllowSeries(FigureReader.PeerSeriesMax, Peers);
        read.Counter(
            Containers,
            "Bytes that each container of this host has received and sent since it started, on all its interfaces.",
            now => Values.Of(now.Traffic?.Containers ?? [], one => new()
            {
                { one.Received.Total, "container", one.Name, "direction", "received" },
                { one.Sent.Total, "container", one.Name, "direction", "sent" },
            }),
            "By");
        read.Counter(
            Peers,
            "Bytes from each other host's containers and ingress ports. They are counted for 5 minutes after a scrape.",
            now => Values.Of(now.Traffic?.Peers ?? [], one => new()
            {
                { one.Received.Total, "peer", one.Name, "id", one.Id.ToShortString() },
            }),
            "By");
    }

    private sealed class MeshTraffic(IMeshAccess mesh) : IMeshTraffic
    {
        public async Task<TrafficReading> ReadTrafficAsync(TimeSpan countFor, CancellationToken cancellation) =>
            await mesh.AskAsync<TrafficActor, TrafficReading>(
                "the traffic actor", new GetTraffic(countFor), cancellation);
    }
}
