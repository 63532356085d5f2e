namespace MeshNet.Protocol.Paths;

/// <summary>Chooses the next hop of gossip. Between open hosts at their advertised addresses there is none, and packets go as they are.</summary>
internal sealed class GossipRouter(LinkContext context, LinkProbes links, int peersMax)
{
    /// <summary>A few heartbeats.</summary>
    private static readonly TimeSpan LinkLife = TimeSpan.FromSeconds(4);

    /// <summary>Long enough for a reply and its retransmissions.</summary>
    private static readonly TimeSpan ReturnLife = TimeSpan.FromSeconds(10);

    /// <summary>The sources of the heartbeats of hosts that are not open.</summary>
    private readonly Dictionary<GossipPeer, (IPEndPoint Hop, TimeSpan At)> _inbound = [];

    /// <summary>The way that each peer's last envelope came, for those that membership does not know yet, or knows at another address.</summary>
    private readonly Dictionary<GossipPeer, (IPEndPoint Hop, TimeSpan At)> _returns = [];
    private int _turn;

    public void HeardHeartbeat(GossipPeer from, IPEndPoint source) => Note(_inbound, from, source);

    public void HeardEnvelope(GossipPeer from, IPEndPoint source) => Note(_returns, from, source);

    /// <returns>Where to send an envelope; null if the packet goes to the peer's address without one.</returns>
    public IPEndPoint? HopTo(GossipPeer to)
    {
        Member? member = context.Members.GetValueOrDefault(to.Id) is { } held && held.Address.Equals(to.Address) ? held : null;
        if (member is null)
        {
            return Find(_inbound, to, LinkLife) ?? Find(_returns, to, ReturnLife);
        }

        IPEndPoint? link = links.HopTo(to.Id);
        if (context.IsOpen && !member.IsOutboundOnly)
        {
            // A heartbeat can be ahead of the claim that says that its sender is behind NAT.
            return Find(_inbound, to, LinkLife) ?? (to.Address.Equals(link) ? null : link);
        }

        return link ?? Find(_inbound, to, LinkLife) ?? RelayTo(member) ?? Find(_returns, to, ReturnLife) ?? to.Address;
    }

    /// <summary>A relay of the member that this host reaches, else one of this host's. They take turns, so that a retransmission avoids one that has just failed.</summary>
    /// <param name="member">Null for any.</param>
    public IPEndPoint? RelayTo(Member? member)
    {
        Member[] theirs = [.. (member?.Reach.Relays ?? []).Where(id => id != context.Self.Id).Select(id => context.Members.GetValueOrDefault(id)).OfType<Member>()];
        IPEndPoint[] hops = context.IsOpen
            ? [.. Living(theirs).Select(relay => links.HopTo(relay.Id) ?? relay.Address)]
            : [.. theirs.Select(relay => links.HopTo(relay.Id)).OfType<IPEndPoint>()];
        hops = hops.Length > 0 ? hops : [.. links.Relays.Where(id => id != member?.Id).Select(links.HopTo).OfType<IPEndPoint>()];
        return hops.Length == 0 ? null : hops[(_turn = (_turn + 1) % Reach.RelaysMax) % hops.Length];
    }

    private static IEnumerable<Member> Living(Member[] relays) => relays.Where(relay => relay.Status == relays.Min(other => other.Status));

    private IPEndPoint? Find(Dictionary<GossipPeer, (IPEndPoint Hop, TimeSpan At)> ways, GossipPeer to, TimeSpan life) =>
        ways.Count > 0 && ways.TryGetValue(to, out (IPEndPoint Hop, TimeSpan At) way) && context.Now - way.At < life ? way.Hop : null;

    private void Note(Dictionary<GossipPeer, (IPEndPoint Hop, TimeSpan At)> ways, GossipPeer from, IPEndPoint source)
    {
        if (ways.Count >= 2 * peersMax)
        {
            // Mostly addresses of the past. The others are back within a second.
            ways.Clear();
        }

        ways[from] = (source, context.Now);
    }
}
