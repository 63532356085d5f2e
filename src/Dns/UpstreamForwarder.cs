using System.Security.Cryptography;
using System.Threading.RateLimiting;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>
/// Forwards to upstream DNS servers, trying them in order as resolver libraries do. Each query has its own source port and a
/// random id, so a spoofer has to guess both (RFC 5452).
/// </summary>
public sealed class UpstreamForwarder(NameServerSettings settings) : IForwarder
{
    /// <summary>The same limit as in resolver libraries and Docker's resolver.</summary>
    private const int ServersMax = 3;

    private const int ReplyBytesMax = 8192;

    private readonly HostNameServers _servers = new(settings);
    private readonly RateLimiter _queries = Limiter.Of(settings.UpstreamQueriesMax);

    public void Use(IReadOnlyList<IPEndPoint> servers) => _servers.Use(servers);

    /// <summary>Queries the host's servers from the host's namespace.</summary>
    public Task<byte[]?> AskAsync(byte[] query, DnsTransport transport, CancellationToken cancellation) =>
        AskAsync(_servers.Current(), (family, type) => new(family, type, ProtocolType.Unspecified), query, transport, cancellation);

    /// <summary>Returns the first successful reply or, if all servers fail, the last failure.</summary>
    /// <param name="open">Creates a socket in the namespace from which the servers are queried.</param>
    public async Task<byte[]?> AskAsync(
        IEnumerable<IPEndPoint> servers, Func<AddressFamily, SocketType, Socket> open, byte[] query, DnsTransport transport, CancellationToken cancellation)
    {
        using RateLimitLease slot = _queries.AttemptAcquire();
        if (!slot.IsAcquired)
        {
            return null;
        }

        byte[]? failure = null;
        foreach (IPEndPoint server in servers.Take(ServersMax))
        {
            byte[]? reply = await AskOneAsync(server, open, query, transport, cancellation);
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

    private async Task<byte[]?> AskOneAsync(
        IPEndPoint server, Func<AddressFamily, SocketType, Socket> open, byte[] query, DnsTransport transport, CancellationToken cancellation)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(settings.UpstreamTimeout);
        try
        {
            using Socket socket = open(server.AddressFamily, transport == DnsTransport.Datagram ? SocketType.Dgram : SocketType.Stream);
            return transport == DnsTransport.Datagram
                ? await ExchangeDatagramsAsync(socket, server, query, timeout.Token)
                : await DnsStream.ExchangeAsync(socket, server, query, timeout.Token);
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

    private static async Task<byte[]> ExchangeDatagramsAsync(Socket socket, IPEndPoint server, byte[] query, CancellationToken cancellation)
    {
        byte[] message = [.. query];
        DnsHeader.WriteId(message, (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue + 1));
        await socket.ConnectAsync(server, cancellation);
        await socket.SendAsync(message, SocketFlags.None, cancellation);
        byte[] buffer = new byte[ReplyBytesMax];
        while (true)
        {
            int length = await socket.ReceiveAsync(buffer, SocketFlags.None, cancellation);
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
