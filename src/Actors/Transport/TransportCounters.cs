namespace MeshNet.Actors.Transport;

/// <summary>The transport's counters. Not thread-safe.</summary>
internal sealed class TransportCounters
{
    private readonly SortedDictionary<DropReason, long> _dropped = [];
    private readonly SortedDictionary<WireType, Traffic> _traffic = [];
    private long _datagramsSent;
    private long _datagramsReceived;
    private long _streamsSent;
    private long _streamsReceived;

    public long WithoutAddress { get; set; }

    public long RejectsSent { get; set; }

    /// <summary>Counts a message by type alone: the envelopes that carry it count as packets.</summary>
    public void Enclosed(WireType type, int bytes)
    {
        Traffic before = _traffic.GetValueOrDefault(type);
        _traffic[type] = before with { MessagesSent = before.MessagesSent + 1, BytesSent = before.BytesSent + bytes };
    }

    public void Sent(WireType type, PacketKind kind, int bytes)
    {
        Enclosed(type, bytes);
        _datagramsSent += kind == PacketKind.Datagram ? 1 : 0;
        _streamsSent += kind == PacketKind.Stream ? 1 : 0;
    }

    public void Received(PacketKind kind)
    {
        _datagramsReceived += kind == PacketKind.Datagram ? 1 : 0;
        _streamsReceived += kind == PacketKind.Stream ? 1 : 0;
    }

    /// <summary>Counts a received message by type, which is known only after decryption.</summary>
    public void Decoded(WireType type, int bytes)
    {
        Traffic before = _traffic.GetValueOrDefault(type);
        _traffic[type] = before with { MessagesReceived = before.MessagesReceived + 1, BytesReceived = before.BytesReceived + bytes };
    }

    public void Drop(DropReason reason) => _dropped[reason] = _dropped.GetValueOrDefault(reason) + 1;

    public TransportStatus Snapshot(long overflowed, PacketNetworkStatus network)
    {
        ImmutableSortedDictionary<DropReason, long> dropped = _dropped.ToImmutableSortedDictionary();
        return new TransportStatus(
            _datagramsSent,
            _datagramsReceived,
            _streamsSent,
            _streamsReceived,
            overflowed == 0 ? dropped : dropped.SetItem(DropReason.Overflow, dropped.GetValueOrDefault(DropReason.Overflow) + overflowed),
            WithoutAddress,
            RejectsSent,
            network)
        {
            Traffic = _traffic.ToImmutableSortedDictionary(),
        };
    }
}
