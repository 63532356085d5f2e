using System.Diagnostics.CodeAnalysis;
using MeshNet.Actors.Transport;
using MeshNet.Hosting.Transport;
using MeshNet.Linux.Host;

namespace MeshNet.Daemon.Mesh;

/// <summary>Takes a datagram if it authenticates under a side channel's key. Called on the socket's thread.</summary>
public delegate bool SideReceiver(IPEndPoint source, ReadOnlySpan<byte> packet);

/// <summary>
/// The gossip port for datagrams that are not gossip, so that no other port has to be open. In a mesh it shares the transport's socket; before that it has its own.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Its own socket lives only between Listen and StopListening.")]
public sealed class SidePort
{
    private readonly Lock _gate = new();
    private ImmutableArray<SideReceiver> _receivers = [];
    private volatile IPacketNetwork? _shared;
    private volatile OwnSocket? _own;

    /// <summary>Offers the receiver every datagram that reaches this host while it is in a mesh.</summary>
    public void Subscribe(SideReceiver receiver) => ImmutableInterlocked.Update(ref _receivers, receivers => receivers.Add(receiver));

    /// <summary>The network for the mesh's transport, which gets every packet that no receiver takes.</summary>
    public IPacketNetwork Share(IPacketNetwork network)
    {
        _shared = network;
        return new SharedNetwork(this, network);
    }

    /// <summary>Binds the UDP port of a host that is in no mesh, unless it is bound already.</summary>
    /// <exception cref="PortException">The port is in use.</exception>
    public void Listen(PacketNetworkOptions options, IPacketHandler handler)
    {
        lock (_gate)
        {
            if (!options.Listen.Equals(_own?.Address))
            {
                StopListening();
                _own = new(options, handler);
            }
        }
    }

    /// <summary>Frees the port for the mesh's transport.</summary>
    public void StopListening()
    {
        lock (_gate)
        {
            _own?.Dispose();
            _own = null;
        }
    }

    /// <summary>Best effort, like every datagram.</summary>
    public void Send(IPEndPoint to, byte[] packet)
    {
        if (_own is { } own)
        {
            own.Socket.Send(to, packet);
        }
        else
        {
            _shared?.SendDatagram(to, packet);
        }
    }

    private bool IsTaken(IPEndPoint source, ReadOnlySpan<byte> packet)
    {
        foreach (SideReceiver receiver in _receivers)
        {
            if (receiver(source, packet))
            {
                return true;
            }
        }

        return false;
    }

    private sealed class OwnSocket : IDisposable
    {
        private readonly CancellationTokenSource _stop = new();

        public OwnSocket(PacketNetworkOptions options, IPacketHandler handler)
        {
            Address = options.Listen;
            Socket = new(options, new());
            Socket.RunAsync(handler, _stop.Token).ObserveLoop("the bootstrap listener");
        }

        public IPEndPoint Address { get; }

        public DatagramSocket Socket { get; }

        public void Dispose()
        {
            _stop.Cancel();
            Socket.Dispose();
            _stop.Dispose();
        }
    }

    private sealed class SharedNetwork(SidePort port, IPacketNetwork network) : IPacketNetwork, IPacketHandler
    {
        private IPacketHandler? _transport;

        public PacketNetworkStatus Status => network.Status;

        public void Start(IPacketHandler handler)
        {
            _transport = handler;
            network.Start(this);
        }

        public void SendDatagram(IPEndPoint to, ReadOnlyMemory<byte> packet) => network.SendDatagram(to, packet);

        public void SendUnfragmented(IPEndPoint to, ReadOnlyMemory<byte> packet) => network.SendUnfragmented(to, packet);

        public void SendStream(IPEndPoint to, ReadOnlyMemory<byte> packet) => network.SendStream(to, packet);

        public void Receive(PacketKind kind, IPEndPoint source, ReadOnlySpan<byte> packet)
        {
            if (kind != PacketKind.Datagram || !port.IsTaken(source, packet))
            {
                _transport!.Receive(kind, source, packet);
            }
        }
    }
}
