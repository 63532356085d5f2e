using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Dns;

/// <summary>Forwards to Docker's embedded resolver. Its ports on 127.0.0.11 are looked up on first use and after each failure.</summary>
internal sealed class EngineForwarder(NetworkNamespace sandbox) : IForwarder, IDisposable
{
    private static readonly IPAddress Address = IPAddress.Parse("127.0.0.11");

    private readonly SemaphoreSlim _opening = new(1);
    private DatagramChannel? _channel;
    private volatile int _streamPort;
    private bool _closed;

    public Task<byte[]?> AskAsync(byte[] query, DnsTransport transport, CancellationToken cancellation) =>
        transport == DnsTransport.Datagram ? AskByDatagramAsync(query, cancellation) : AskByStreamAsync(query, cancellation);

    public void Dispose()
    {
        _closed = true;
        _channel?.Dispose();
    }

    private async Task<byte[]?> AskByDatagramAsync(byte[] query, CancellationToken cancellation)
    {
        // Two attempts: the first may only reveal that the resolver's port has changed.
        for (int attempt = 0; attempt < 2; attempt++)
        {
            DatagramChannel? channel = await OpenChannelAsync(cancellation);
            if (channel is null)
            {
                return null;
            }

            if (await channel.AskAsync(query, cancellation) is { } reply)
            {
                return reply;
            }
        }

        return null;
    }

    private async Task<byte[]?> AskByStreamAsync(byte[] query, CancellationToken cancellation)
    {
        if (_streamPort is > 0 and int known && await ExchangeAsync(known, query, cancellation) is { } reply)
        {
            return reply;
        }

        int port = _streamPort = FindPort(ProtocolType.Tcp) ?? 0;
        return port == 0 ? null : await ExchangeAsync(port, query, cancellation);
    }

    private async Task<byte[]?> ExchangeAsync(int port, byte[] query, CancellationToken cancellation)
    {
        try
        {
            using Socket socket = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
            return await DnsStream.ExchangeAsync(socket, new IPEndPoint(Address, port), query, cancellation);
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            // The resolver has gone since the port lookup; treat it as absent.
            return null;
        }
    }

    private async Task<DatagramChannel?> OpenChannelAsync(CancellationToken cancellation)
    {
        if (Volatile.Read(ref _channel) is { IsBroken: false } open)
        {
            return open;
        }

        await _opening.WaitAsync(cancellation);
        try
        {
            if (_channel is { IsBroken: false } opened)
            {
                return opened;
            }

            if (_closed || FindPort(ProtocolType.Udp) is not { } port)
            {
                return null;
            }

            Socket socket = sandbox.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
            socket.MakeRoomForBursts();
            await socket.ConnectAsync(new IPEndPoint(Address, port), cancellation);
            DatagramChannel channel = new(socket);
            Volatile.Write(ref _channel, channel);
            if (_closed)
            {
                channel.Dispose();
            }

            return channel;
        }
        finally
        {
            _opening.Release();
        }
    }

    private int? FindPort(ProtocolType protocol) =>
        ListeningSockets.Of(sandbox, protocol == ProtocolType.Udp ? "udp" : "tcp")
            .FirstOrDefault(server => server.Address.Equals(Address))?.Port;
}
