using System.Diagnostics;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Transport;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Service;
using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>Connects the bootstrap state machines to the gossip port, the store and the clock. Thread-safe.</summary>
internal sealed class SeedExchange(SidePort port, BootstrapRows rows, BootstrapOptions options) : IPacketHandler, IDisposable
{
    private readonly Lock _gate = new();
    private readonly long _started = Stopwatch.GetTimestamp();
    private volatile SideChannel? _channel;
    private ClusterSecret? _secret;
    private BootstrapStateMachine? _waiting;
    private StoreException? _unsaved;
    private (ClusterId Mesh, SeedWatch Watch)? _member;

    private TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <param name="secret">Null: this host is silent, which keeps the other seeds from founding a mesh.</param>
    public void Use(ClusterSecret? secret)
    {
        lock (_gate)
        {
            if (!Equals(secret, _secret))
            {
                _channel?.Dispose();
                (_secret, _channel, _waiting, _member) = (secret, secret is null ? null : new(default, secret), null, null);
            }
        }
    }

    public void BeginRound(SeedList seeds, IPEndPoint self)
    {
        lock (_gate)
        {
            _member = null;
            _waiting ??= new(options, new CryptoRandom(), rows.ReadVote());
            Apply(_waiting.BeginRound(seeds, self, Now));
        }
    }

    /// <returns>The decision.</returns>
    /// <exception cref="StoreException">A vote could not be stored.</exception>
    public BootstrapEffect EndRound()
    {
        lock (_gate)
        {
            ImmutableArray<BootstrapEffect> effects = _waiting?.EndRound(Now) ?? [];
            Apply(effects);
            return _waiting is null ? throw _unsaved! : effects[^1];
        }
    }

    /// <inheritdoc cref="SeedWatch.Advance"/>
    public (bool HasSeed, ImmutableArray<Problem> Problems) Watch(
        ClusterId mesh, SeedList seeds, IPEndPoint self, IReadOnlyCollection<IPEndPoint> alive, bool isSecretCurrent)
    {
        lock (_gate)
        {
            SeedWatch watch = _member is { } member && member.Mesh == mesh ? member.Watch : new(mesh, new CryptoRandom());
            (_waiting, _member) = (null, (mesh, watch));
            Apply(watch.Advance(seeds, self, alive, isSecretCurrent));
            return (watch.HasSeed, [.. watch.Problems]);
        }
    }

    /// <summary>A datagram on the socket of a host that is in no mesh.</summary>
    public void Receive(PacketKind kind, IPEndPoint source, ReadOnlySpan<byte> packet)
    {
        byte[]? plain = _channel?.Open(packet);
        lock (_gate)
        {
            if (plain is null)
            {
                _waiting?.ReceiveUnauthenticated(source.Address);
            }
            else if (Decode(plain) is { } message)
            {
                Apply(_waiting?.Receive(message, source, Now) ?? []);
            }
        }
    }

    /// <summary>A datagram on the mesh's socket. It is never answered as a waiting host: a host that is still joining may already be a member.</summary>
    public bool ReceiveInMesh(IPEndPoint source, ReadOnlySpan<byte> packet)
    {
        if (_channel?.Open(packet) is not { } plain || Decode(plain) is not { } message)
        {
            return false;
        }

        lock (_gate)
        {
            Apply(_member?.Watch.Receive(message, source) ?? []);
            return true;
        }
    }

    public void Dispose() => Use(null);

    /// <summary>Null for a message of a later version.</summary>
    private static SeedMessage? Decode(byte[] plain)
    {
        try
        {
            return SeedMessage.Decode(plain);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    private void Apply(ImmutableArray<BootstrapEffect> effects)
    {
        try
        {
            foreach (BootstrapEffect effect in effects)
            {
                if (effect is BootstrapEffect.Save save)
                {
                    rows.Save(save.Vote);
                }
                else if (effect is BootstrapEffect.Send send)
                {
                    port.Send(send.To, _channel!.Seal(send.Message.Encode()));
                }
            }
        }
        catch (StoreException refused)
        {
            // A vote that a crash would forget must not be announced. The next round starts again from the store.
            (_waiting, _unsaved) = (null, refused);
        }
    }
}
