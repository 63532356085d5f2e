using System.Net.Sockets;

namespace MeshNet.Lab.Tests.Comparison;

/// <summary>What lies between a container and its host does not show.</summary>
internal sealed class GatewayCases(DockerLab lab)
{
    private const string Gateway = "$(ip route | awk '/^default/ { print $3; exit }')";

    private static readonly IPAddress s_outside = IPAddress.Parse("203.0.113.10");

    public Case[] All =>
    [
        new("a large reply arrives beside a neighbour's egress list", "1460", FetchLargeReply),
        new("the host answers at the default gateway", "reached", CallHost),
        new("the host's calls come from the default gateway", "gateway", CallContainer),
        new("a restarted UDP server keeps its port and its peer", "True True", Restart),
    ];

    private static int Port(Site site) => 8300 + site.Number;

    private static async Task<Container> Server(Site site)
    {
        Container server = await site.Container("sip", site.Publishing($"{Port(site)}/udp"));
        await server.RunUntilOutput($"echo {Gateway}");
        return server;
    }

    private static async Task<Socket> Bind(string inside, int port)
    {
        Socket socket = await NamespaceSocket.OpenUdp(inside);
        socket.Bind(new IPEndPoint(IPAddress.Any, port));
        return socket;
    }

    private static async Task<Socket> Bind(Container container, int port) =>
        await Bind(await container.Host.NetworkNamespaceOf(container.Name), port);

    /// <summary>Sends until a datagram arrives.</summary>
    private static async Task<(IPEndPoint Sender, int Bytes)> Pass(Socket from, IPEndPoint to, Socket at, int bytes = 1)
    {
        byte[] buffer = new byte[bytes];
        while (at.Available > 0)
        {
            await at.ReceiveAsync(buffer);
        }

        await Eventually.Becomes($"{to} is reached", () => from.SendToAsync(buffer, to), _ => at.Available > 0);
        SocketReceiveFromResult got = await at.ReceiveFromAsync(buffer, to);
        return ((IPEndPoint)got.RemoteEndPoint, got.ReceivedBytes);
    }

    private static async Task<string> CallHost(Site site)
    {
        using Socket listener = await NamespaceSocket.OpenTcp(site.Host.NetworkNamespace);
        listener.Bind(new IPEndPoint(IPAddress.Any, Port(site)));
        listener.Listen();
        return await (await Server(site)).Run($"nc -w 5 {Gateway} {Port(site)} -e true && echo reached");
    }

    private static async Task<string> CallContainer(Site site)
    {
        Container container = await Server(site);
        using Socket server = await Bind(container, Port(site));
        using Socket client = await Bind(site.Host.NetworkNamespace, 0);
        (IPEndPoint sender, _) = await Pass(client, new(IPAddress.Loopback, Port(site)), server);
        await Pass(server, sender, client);
        return await container.Run($"[ {Gateway} = {sender.Address} ] && echo gateway || echo {sender.Address}");
    }

    /// <summary>The neighbour is the oldest container of the site, so this case comes early.</summary>
    private async Task<string> FetchLargeReply(Site site)
    {
        Container neighbour = await site.Container("closed", Listing("none"));
        Container container = await site.Container("fetcher", Listing($"internet udp/{Port(site)}"));
        await container.RunUntilOutput($"echo {Gateway}");
        using Socket client = await Bind(container, 0);
        using Socket peer = await Bind(lab.OutsideNamespace, Port(site));
        _ = (await lab.Outside("ip", "route", "flush", "cache")).Output;
        (IPEndPoint sender, _) = await Pass(client, new(s_outside, Port(site)), peer);
        (_, int bytes) = await Pass(peer, sender, client, 1460);

        // The oracle knows no egress lists.
        _ = (await site.Host.Docker("rm", "-f", neighbour.Name, container.Name)).Output;
        return $"{bytes}";

        string[] Listing(string list) => site.Network.IsMesh ? ["--label", $"meshnet.egress={list}"] : [];
    }

    /// <summary>The server calls first, and its peer goes on sending while the server is down.</summary>
    private async Task<string> Restart(Site site)
    {
        IPEndPoint published = new(IPAddress.Parse(site.Host.Address), Port(site));
        using Socket peer = await Bind(lab.OutsideNamespace, Port(site));
        bool before = await Talk();
        string name = (await Server(site)).Name;
        _ = (await site.Host.Docker("stop", "-t", "0", name)).Output;
        await peer.SendToAsync(new byte[1], published);
        _ = (await site.Host.Docker("start", name)).Output;
        return $"{before} {await Talk()}";

        async Task<bool> Talk()
        {
            using Socket server = await Bind(await Server(site), Port(site));
            using Socket stranger = await Bind(lab.OutsideNamespace, 0);
            await Pass(stranger, published, server);
            (IPEndPoint sender, _) = await Pass(server, new(s_outside, Port(site)), peer);
            await Pass(peer, published, server);
            return sender.Equals(published);
        }
    }
}
