using MeshNet.Actors.Clients;
using MeshNet.Daemon.Control;

namespace MeshNet.Features.Clients;

internal static class ClientMetrics
{
    private const string Bytes = "meshnet.client";
    private const string Handshakes = "meshnet.client.last_handshake";

    public static void Observe(FigureReader read)
    {
        read.AllowSeries(FigureReader.PeerSeriesMax, Bytes, Handshakes);
        read.Counter(Bytes, "Bytes received from and sent to each WireGuard client of this host.", ReadBytes, "By");
        read.Duration(Handshakes, "Unix time of each client's last handshake; 0 if it has had none.", ReadHandshakes);
    }

    private static Values ReadBytes(Figures now) => Values.Of(now.Told?.Of<ClientsStatus>()?.Traffic, client => new()
    {
        { client.Value.Received, "client", client.Key, "direction", "received" },
        { client.Value.Sent, "client", client.Key, "direction", "sent" },
    });

    private static Values ReadHandshakes(Figures now) => Values.Of(now.Told?.Of<ClientsStatus>()?.Traffic, client =>
    {
        long milliseconds = client.Value.LastHandshake?.ToUnixTimeMilliseconds() ?? 0;
        return new() { { milliseconds * 1000, "client", client.Key } };
    });
}
