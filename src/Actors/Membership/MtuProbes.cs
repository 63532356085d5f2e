namespace MeshNet.Actors.Membership;

/// <summary>
/// To <see cref="MembershipActor"/>: send a member a SWIM probe padded to this size, unfragmented (as in RFC 8899). Every version acks it, because decoders ignore
/// trailing bytes. A probe without an ack does not count against the member.
/// </summary>
/// <param name="PacketBytes">The packet size, including the IP header.</param>
/// <param name="Answered">Called when the ack arrives; must not block.</param>
public sealed record ProbePathMtu(Member Target, int PacketBytes, Action Answered);

/// <summary>The path MTU probes that wait for their acks.</summary>
internal sealed class MtuProbes
{
    /// <summary>More than are in flight at once. Those that are too large get no ack, so the oldest are forgotten.</summary>
    private const int WaitingMax = 128;

    private readonly List<(uint Sequence, ProbePathMtu Probe)> _waiting = [];

    public void Sent(uint sequence, ProbePathMtu probe)
    {
        if (_waiting.Count == WaitingMax)
        {
            _waiting.RemoveAt(0);
        }

        _waiting.Add((sequence, probe));
    }

    public void Receive(NodeId from, IWireMessage message)
    {
        if (message is ProbeAck ack && _waiting.FindIndex(one => one.Sequence == ack.Sequence && one.Probe.Target.Id == from) is >= 0 and var index)
        {
            _waiting[index].Probe.Answered();
            _waiting.RemoveAt(index);
        }
    }
}
