namespace MeshNet.Simulation.Adapters;

/// <summary>One peer of a WireGuard device: handshakes, roaming and timers as in section 6 of WireGuard's paper. Two handshakes that cross both fail.</summary>
internal sealed class TunnelSession(TunnelDevice device, WireGuardKey key)
{
    private const int StagedMax = 128;
    private const int DataBytes = 32;
    private const int InitiationBytes = 148;
    private const int ResponseBytes = 92;

    private static readonly TimeSpan RekeyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RekeyAfter = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan RejectAfter = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan KeepaliveTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PersistentKeepalive = TimeSpan.FromSeconds(25);

    private readonly Queue<TunnelPacket> _staged = [];
    private (ulong Previous, ulong Current, ulong Next, ulong Offered) _keys;
    private IPEndPoint? _planned;
    private PeerDial? _dialled;
    private bool _isInitiator;
    private bool _isRetrying;
    private TimeSpan? _establishedAt;
    private TimeSpan? _handshakeAt;
    private TimeSpan? _unansweredSince;
    private TimeSpan? _owedSince;
    private TimeSpan _trafficAt;

    public WireGuardKey Key => key;

    public IPEndPoint? Endpoint { get; private set; }

    public WireGuardSecret? Shared { get; set; }

    public bool HasShakenHands => _establishedAt is not null;

    private bool HasSession => device.Now - _establishedAt < RejectAfter;

    public void Reset()
    {
        (_keys, _establishedAt, _handshakeAt, _unansweredSince, _owedSince, _isRetrying) = (default, null, null, null, null, false);
        _staged.Clear();
    }

    /// <summary>An endpoint that it has roamed to stays while there is a session, unless the plan has another than before.</summary>
    public void Plan(IPEndPoint? endpoint, PeerDial? dial)
    {
        Endpoint = endpoint is not null && !(HasSession && endpoint.Equals(_planned)) ? endpoint : Endpoint;
        _planned = endpoint;
        if (dial is not null && dial != _dialled)
        {
            Dial(dial.Endpoint);
        }

        _dialled = dial;
    }

    /// <summary>Like the daemon's adapter, it makes the peer anew if there is no session, so that a handshake starts at once.</summary>
    public void Dial(IPEndPoint endpoint)
    {
        Endpoint = endpoint;
        if (!HasSession)
        {
            Reset();
            Initiate();
        }
    }

    /// <param name="packet">Null for a keepalive.</param>
    public void Send(TunnelPacket? packet)
    {
        if (HasSession)
        {
            ulong session = _keys.Current;
            (_trafficAt, _owedSince, _unansweredSince) = (device.Now, null, _unansweredSince ?? (packet is null ? null : device.Now));
            device.Transmit(this, DataBytes + (packet?.Bytes ?? 0), (far, source) => far.OnData(source, session, packet));
        }
        else if (packet is not null && Endpoint is not null)
        {
            _staged.Enqueue(packet);
            if (_staged.Count > StagedMax)
            {
                _staged.Dequeue();
            }
        }

        if (!HasSession || (_isInitiator && device.Now - _establishedAt >= RekeyAfter))
        {
            Initiate();
        }
    }

    public void Advance()
    {
        if (_isRetrying || device.Now - _unansweredSince >= KeepaliveTimeout + RekeyTimeout)
        {
            _unansweredSince = null;
            Initiate();
        }

        if (device.Now - _owedSince >= KeepaliveTimeout || (_planned is null && Endpoint is not null && device.Now - _trafficAt >= PersistentKeepalive))
        {
            Send(null);
        }
    }

    private void Initiate()
    {
        if (Endpoint is not null && !(device.Now - _handshakeAt < RekeyTimeout))
        {
            (ulong session, WireGuardSecret? secret) = (device.NewSession(), Shared);
            (_keys.Offered, _handshakeAt, _trafficAt, _isRetrying) = (session, device.Now, device.Now, true);
            device.Transmit(this, InitiationBytes, (far, source) => far.OnInitiation(source, session, secret));
        }
    }

    /// <summary>With another preshared key, it is the initiator that cannot read the response.</summary>
    private void OnInitiation(IPEndPoint source, ulong session, WireGuardSecret? secret)
    {
        (Endpoint, _keys.Next, _keys.Offered, _handshakeAt, _unansweredSince) = (source, session, 0, device.Now, null);
        if (Equals(secret, Shared))
        {
            device.Transmit(this, ResponseBytes, (far, from) => far.OnResponse(from, session));
        }
    }

    private void OnResponse(IPEndPoint source, ulong session)
    {
        if (session == _keys.Offered)
        {
            (Endpoint, _keys.Offered) = (source, 0);
            Establish(session, isInitiator: true);
            Send(null);
        }
    }

    private void OnData(IPEndPoint source, ulong session, TunnelPacket? packet)
    {
        if (session != _keys.Next && !(HasSession && (session == _keys.Current || session == _keys.Previous)))
        {
            return;
        }

        (Endpoint, _trafficAt, _unansweredSince) = (source, device.Now, null);
        if (session == _keys.Next)
        {
            Establish(session, isInitiator: false);
        }

        if (packet is not null)
        {
            _owedSince ??= device.Now;
            device.Receive(this, packet);
        }
    }

    private void Establish(ulong session, bool isInitiator)
    {
        (_keys.Previous, _keys.Current, _keys.Next) = (_keys.Next != 0 && isInitiator ? _keys.Next : _keys.Current, session, 0);
        (_establishedAt, _isInitiator, _isRetrying, _unansweredSince) = (device.Now, isInitiator, false, null);
        while (_staged.TryDequeue(out TunnelPacket? packet))
        {
            Send(packet);
        }
    }
}
