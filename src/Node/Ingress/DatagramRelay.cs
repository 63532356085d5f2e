using System.Collections.Concurrent;
using MeshNet.Linux.Host;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Node.Ingress;

/// <summary>Carries what clients send over UDP, each to one container or host for as long as he goes on, and the answers back.</summary>
/// <param name="listener">Bound to the port.</param>
/// <param name="route">Where it leads now.</param>
internal sealed class DatagramRelay(NetworkNamespace host, Socket listener, Func<IngressRoute> route)
{
    private const int DatagramBytes = 64 * 1024;

    /// <summary>As long as the kernel remembers a sender of UDP who got answers.</summary>
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromMinutes(2);

    /// <summary>By the client, and by which of this host's addresses he asked.</summary>
    private readonly ConcurrentDictionary<(IPEndPoint Client, IPAddress Asked), Session> _sessions = new();

    /// <summary>Until the door is closed.</summary>
    public async Task RunAsync()
    {
        byte[] datagram = new byte[DatagramBytes];
        IPEndPoint anybody = new(listener.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, 0);
        while (true)
        {
            try
            {
                SocketReceiveMessageFromResult got = await listener.ReceiveMessageFromAsync(datagram, SocketFlags.None, anybody).ConfigureAwait(false);
                Relay((IPEndPoint)got.RemoteEndPoint, got.PacketInformation.Address, datagram.AsSpan(0, got.ReceivedBytes));
            }
            catch (Exception ended) when (ended is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                foreach (Session session in _sessions.Values)
                {
                    session.Dispose();
                }

                return;
            }
            catch (SocketException)
            {
                // A client has gone, or a container does not listen: the next datagram is another one's.
            }
        }
    }

    /// <summary>What goes wrong here costs one datagram. Only the listening socket's own errors may end the loop.</summary>
    private void Relay(IPEndPoint client, IPAddress asked, ReadOnlySpan<byte> datagram)
    {
        try
        {
            Find(client, asked)?.Send(datagram);
        }
        catch (Exception lost) when (lost is ObjectDisposedException or SocketException or SystemCallException)
        {
            // The session has just ended, or none could be opened: the client's next datagram opens a new one.
        }
    }

    /// <summary>Null where nobody can be reached, or too many are served.</summary>
    private Session? Find(IPEndPoint client, IPAddress asked)
    {
        IngressTarget[] targets = [.. route().Targets];
        if (_sessions.TryGetValue((client, asked), out Session? known))
        {
            if (targets.Contains(known.Target))
            {
                return known;
            }

            known.Dispose();
        }

        if (targets.Length == 0 || !ConnectionLimit.TryEnter())
        {
            return null;
        }

        IngressTarget target = Random.Shared.GetItems([.. targets.SelectMany(one => Enumerable.Repeat(one, one.Members))], 1)[0];
        Session session = Open(target);
        _sessions[(client, asked)] = session;
        AnswerAsync(session, client, asked).Observe("an ingress UDP session");
        return session;
    }

    /// <summary>The caller has taken a connection slot for it, which is given back if this fails.</summary>
    private Session Open(IngressTarget target)
    {
        Socket? socket = null;
        try
        {
            socket = host.CreateSocket(target.Address.AddressFamily, SocketType.Dgram);
            // One target that does not answer ARP would otherwise block the port for all clients, once its send buffer is full.
            socket.Blocking = false;
            socket.Connect(new IPEndPoint(target.Address, target.Port));
            return new(target, socket);
        }
        catch
        {
            socket?.Dispose();
            ConnectionLimit.Leave();
            throw;
        }
    }

    private async Task AnswerAsync(Session session, IPEndPoint client, IPAddress asked)
    {
        byte[] answer = new byte[DatagramBytes];
        try
        {
            while (true)
            {
                int length = await session.ReceiveAsync(answer).ConfigureAwait(false);
                if (listener.AddressFamily == AddressFamily.InterNetwork)
                {
                    listener.SendTo(answer.AsSpan(0, length), client);
                }
                else
                {
                    SourcedDatagram.Send(listener, answer.AsSpan(0, length), client, asked);
                }
            }
        }
        catch (Exception over) when (over is OperationCanceledException or SocketException or SystemCallException or ObjectDisposedException)
        {
            // He is silent, or one of the two has gone: if he goes on, he begins anew.
        }
        finally
        {
            _sessions.TryRemove(KeyValuePair.Create((client, asked), session));
            session.Dispose();
            ConnectionLimit.Leave();
        }
    }

    /// <summary>One client's way to one target.</summary>
    private sealed class Session(IngressTarget target, Socket socket) : IDisposable
    {
        private readonly Socket _socket = socket;
        private readonly CancellationTokenSource _silence = new(s_silenceMax);

        public IngressTarget Target { get; } = target;

        public void Send(ReadOnlySpan<byte> datagram)
        {
            _silence.CancelAfter(s_silenceMax);
            _socket.Send(datagram);
        }

        public async ValueTask<int> ReceiveAsync(Memory<byte> answer)
        {
            int length = await _socket.ReceiveAsync(answer, _silence.Token).ConfigureAwait(false);
            _silence.CancelAfter(s_silenceMax);
            return length;
        }

        public void Dispose()
        {
            _socket.Dispose();
            _silence.Dispose();
        }
    }
}
