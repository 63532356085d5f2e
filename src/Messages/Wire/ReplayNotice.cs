namespace MeshNet.Messages;

/// <summary>
/// Tells a peer's transport that its packet was dropped as a replay, with the highest counter seen from it. Usually the packet was a duplicate. A sender that has
/// not reached that counter yet was restored from a memory snapshot.
/// </summary>
/// <param name="StartNonce">Identifies the run of the peer's daemon.</param>
/// <param name="OfStreams">Streams and datagrams are counted separately.</param>
public sealed record ReplayNotice(ulong StartNonce, bool OfStreams, ulong Highest) : IWireMessage
{
    public WireType Type => WireType.ReplayNotice;

    public void Write(WireWriter writer)
    {
        writer.UInt64(StartNonce);
        writer.Boolean(OfStreams);
        writer.UInt64(Highest);
    }

    public static ReplayNotice Read(ref WireReader reader) => new(reader.UInt64(), reader.Boolean(), reader.UInt64());
}
