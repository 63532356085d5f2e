namespace MeshNet.Protocol.Membership;

/// <summary>Indirect probes for other nodes: relays the ack, or sends a timely nack if there is none yet (Lifeguard).</summary>
internal sealed class ProbeRelay(SwimContext context, Broadcaster broadcaster)
{
    private const int RelaysMax = 256;

    /// <summary>The nack must reach the requester within one probe timeout.</summary>
    private const double NackAfter = 0.8;

    private readonly SortedDictionary<uint, Relay> _relays = [];

    public TimeSpan? NextDue
    {
        get
        {
            TimeSpan? due = null;
            foreach (Relay relay in _relays.Values)
            {
                TimeSpan next = relay.Nacked ? relay.ExpiresAt : relay.NackAt;
                due = due is null || next < due ? next : due;
            }

            return due;
        }
    }

    public void Ask(NodeId from, IPEndPoint source, ProbeRequest request)
    {
        if (_relays.Count >= RelaysMax)
        {
            return;
        }

        TimeSpan timeout = context.Options.ProbeTimeout;
        uint sequence = context.NextSequence();
        _relays[sequence] = new Relay(
            new(from, source), request.Sequence, request.Target, context.Now + (timeout * NackAfter), context.Now + (timeout * 4), Nacked: false);
        List<MemberClaim> claims = broadcaster.Piggyback(broadcaster.BuddyClaim(request.Target));
        context.Send(request.Target, request.Address, new Probe(sequence, request.Target, context.Table.Hash, Introduces: false, claims));
    }

    public void Answered(NodeId from, uint sequence)
    {
        if (_relays.TryGetValue(sequence, out Relay? relay) && relay.Target == from)
        {
            _relays.Remove(sequence);
            context.Send(relay.Asker.Id, relay.Asker.Address, new ProbeAck(relay.AskerSequence, broadcaster.Piggyback([])));
        }
    }

    public void Advance()
    {
        if (_relays.Count == 0)
        {
            return;
        }

        List<KeyValuePair<uint, Relay>> due =
            [.. _relays.Where(relay => context.Now >= (relay.Value.Nacked ? relay.Value.ExpiresAt : relay.Value.NackAt))];
        foreach ((uint sequence, Relay relay) in due)
        {
            if (relay.Nacked)
            {
                _relays.Remove(sequence);
            }
            else
            {
                // A late ack is still relayed.
                _relays[sequence] = relay with { Nacked = true };
                context.Send(relay.Asker.Id, relay.Asker.Address, new ProbeNack(relay.AskerSequence));
            }
        }
    }

    private sealed record Relay(
        GossipPeer Asker, uint AskerSequence, NodeId Target, TimeSpan NackAt, TimeSpan ExpiresAt, bool Nacked);
}
