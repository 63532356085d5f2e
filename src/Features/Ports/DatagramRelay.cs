using System.Collections.Concurrent;
using System.Threading.RateLimiting;
using MeshNet.Linux.Host;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ports;

/// <summary>A UDP proxy. Each client stays with one container or host for as long as its session is active.</summary>
/// <param name="listener">Bound to the port.</param>
/// <param name="findTargets">Returns the current targets for a client and the local address that it sent to.</param>
internal sealed class DatagramRelay(
    NetworkNamespace host, Socket listener, Func<IPEndPoint, IPAddress, ImmutableArray<IngressTarget>> findTargets)
{
    private const int DatagramBytes = 64 * 1024;

    /// <summary>Matches the conntrack timeout for a UDP flow that has seen replies.</summary>
    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Keyed by the client and by the local address that it sent to.</summary>
    private readonly ConcurrentDictionary<(IPEndPoint Client, IPAddress Local), Session> _sessions = new();

    /// <summary>Runs until the listener is closed.</summary>
    public async Task RunAsync()
    {
        byte[] datagram = new byte[DatagramBytes];
        IPEndPoint anySource = new(listener.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any, 0);
        while (true)
        {
            try
            {
                SocketReceiveMessageFromResult got = await listener.ReceiveMessageFromAsync(datagram, SocketFlags.None, anySource);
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
                // The error concerns one client or container; continue with the next datagram.
            }
        }
    }

    /// <summary>An error here drops one datagram. Only the listening socket's own errors may end the loop.</summary>
    private void Relay(IPEndPoint client, IPAddress local, ReadOnlySpan<byte> datagram)
    {
        try
        {
            Find(client, local)?.Send(datagram);
        }
        catch (Exception lost) when (lost is ObjectDisposedException or SocketException or SystemCallException)
        {
            // The session has just ended, or none could be opened: the client's next datagram opens a new one.
        }
    }

    /// <summary>Finds or opens the client's session; null if there is no target or the connection limit is reached.</summary>
    private Session? Find(IPEndPoint client, IPAddress local)
    {
        ImmutableArray<IngressTarget> targets = findTargets(client, local);
        if (_sessions.TryGetValue((client, local), out Session? known))
        {
            if (targets.Contains(known.Target))
            {
                return known;
            }

            known.Dispose();
        }

        if (targets.Length == 0 || ConnectionLimit.Slots.AttemptAcquire() is not { IsAcquired: true } slot)
        {
            return null;
        }

        IngressTarget target = Random.Shared.GetItems([.. targets.SelectMany(one => Enumerable.Repeat(one, one.Members))], 1)[0];
        Session session = Open(client.Address, target, slot);
        _sessions[(client, local)] = session;
        AnswerAsync(session, client, local, slot).Observe("an ingress UDP session");
        return session;
    }

    /// <param name="slot">Given back if this fails.</param>
    private Session Open(IPAddress client, IngressTarget target, RateLimitLease slot)
    {
        Socket? socket = null;
        try
        {
            socket = host.CreateSocket(target.Address.AddressFamily, SocketType.Dgram);
            // One target that does not answer ARP would otherwise block the port for all clients, once its send buffer is full.
            socket.Blocking = false;
            ProxySource.Choose(socket, client, target);
            socket.Connect(new IPEndPoint(target.Address, target.Port));
            return new(target, socket);
        }
        catch
        {
            socket?.Dispose();
            slot.Dispose();
            throw;
        }
    }

    private async Task AnswerAsync(Session session, IPEndPoint client, IPAddress local, RateLimitLease slot)
    {
        byte[] answer = new byte[DatagramBytes];
        try
        {
            while (true)
            {
                int length = await session.ReceiveAsync(answer);
                if (listener.AddressFamily == AddressFamily.InterNetwork)
                {
                    listener.SendTo(answer.AsSpan(0, length), client);
                }
                else
                {
                    SourcedDatagram.Send(listener, answer.AsSpan(0, length), client, local);
                }
            }
        }
        catch (Exception over) when (over is OperationCanceledException or SocketException or SystemCallException or ObjectDisposedException)
        {
            // The session timed out or one side is gone; the client's next datagram opens a new one.
        }
        finally
        {
            _sessions.TryRemove(KeyValuePair.Create((client, local), session));
            session.Dispose();
            slot.Dispose();
        }
    }

    /// <summary>One client's session with one target.</summary>
    private sealed class Session(IngressTarget target, Socket socket) : IDisposable
    {
        private readonly Socket _socket = socket;
        private readonly CancellationTokenSource _idle = new(s_idleTimeout);

        public IngressTarget Target { get; } = target;

        public void Send(ReadOnlySpan<byte> datagram)
        {
            _idle.CancelAfter(s_idleTimeout);
            _socket.Send(datagram);
        }

        public async ValueTask<int> ReceiveAsync(Memory<byte> answer)
        {
            int length = await _socket.ReceiveAsync(answer, _idle.Token);
            _idle.CancelAfter(s_idleTimeout);
            return length;
        }

        public void Dispose()
        {
            _socket.Dispose();
            _idle.Dispose();
        }
    }
}
