using System.Security.Cryptography;
using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>
/// Forwards to the upstream DNS servers from the host's namespace, trying them in order as resolver libraries do. Each query has its own source port and a
/// random id, so a spoofer has to guess both (RFC 5452).
/// </summary>
internal sealed class UpstreamForwarder(NameServerSettings settings) : IForwarder
{
    /// <summary>The same limit as in resolver libraries and Docker's resolver.</summary>
    private const int ServersMax = 3;

    private const int ReplyBytesMax = 8192;

    private readonly HostNameServers _servers = new(settings);
    private readonly ConcurrencyLimit _concurrencyLimit = new(settings.UpstreamQueriesMax);

    public void Use(IReadOnlyList<IPEndPoint> servers) => _servers.Use(servers);

    /// <summary>Returns the first successful reply or, if all servers fail, the last failure.</summary>
    public async Task<byte[]?> AskAsync(byte[] query, DnsTransport transport, CancellationToken cancellation)
    {
        if (!_concurrencyLimit.TryEnter())
        {
            return null;
        }

        try
        {
            byte[]? failure = null;
            foreach (IPEndPoint server in _servers.Current().Take(ServersMax))
            {
                byte[]? reply = await AskAsync(server, query, transport, cancellation).ConfigureAwait(false);
                if (reply is null)
                {
                    continue;
                }

                if (DnsHeader.TryRead(reply, out DnsHeader header) && !DnsReply.IsFailure(header.ResponseCode))
                {
                    return reply;
                }

                failure = reply;
            }

            return failure;
        }
        finally
        {
            _concurrencyLimit.Leave();
        }
    }

    private async Task<byte[]?> AskAsync(IPEndPoint server, byte[] query, DnsTransport transport, CancellationToken cancellation)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(settings.UpstreamTimeout);
        try
        {
            if (transport == DnsTransport.Datagram)
            {
                return await ExchangeDatagramsAsync(server, query, timeout.Token).ConfigureAwait(false);
            }

            Socket socket = new(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            return await DnsStream.ExchangeAsync(socket, server, query, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            // Unreachable, or a bad reply: try the next server.
            return null;
        }
    }

    private static async Task<byte[]> ExchangeDatagramsAsync(IPEndPoint server, byte[] query, CancellationToken cancellation)
    {
        byte[] message = [.. query];
        DnsHeader.WriteId(message, (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue + 1));
        using Socket socket = new(server.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        await socket.ConnectAsync(server, cancellation).ConfigureAwait(false);
        await socket.SendAsync(message, SocketFlags.None, cancellation).ConfigureAwait(false);
        byte[] buffer = new byte[ReplyBytesMax];
        while (true)
        {
            int length = await socket.ReceiveAsync(buffer, SocketFlags.None, cancellation).ConfigureAwait(false);
            if (!DnsReply.Matches(message, buffer.AsSpan(0, length), out _))
            {
                continue;
            }

            byte[] reply = length < ReplyBytesMax ? buffer[..length] : DnsReply.Cut(message, buffer);
            query.AsSpan(0, sizeof(ushort)).CopyTo(reply);
            return reply;
        }
    }
}
