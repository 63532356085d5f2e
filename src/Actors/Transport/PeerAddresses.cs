namespace MeshNet.Actors.Transport;

/// <summary>Resolves a host's address from membership, falling back to the source of its last packet.</summary>
internal sealed class PeerAddresses(int defaultPort)
{
    /// <summary>Limit on senders not yet in membership. It learns of them within a second, so there are few.</summary>
    private const int HeardMax = 4096;

    private readonly Dictionary<NodeId, IPEndPoint> _heard = [];

    /// <summary>The latest; null before the first.</summary>
    public MembershipView? View { get; private set; }

    public void Update(MembershipView view) => View = view;

    public bool IsOutboundOnly(NodeId id) => TryGetMember(id, out Member member) && member.IsOutboundOnly;

    public bool HasOtherStart(NodeId id, ulong nonce) =>
        TryGetMember(id, out Member member) && member.StartNonce != nonce;

    public bool TryFind(NodeId id, out IPEndPoint address)
    {
        if (TryGetMember(id, out Member member) && !View!.Displaced.Contains(id))
        {
            address = member.Address;
            return true;
        }

        return _heard.TryGetValue(id, out address!);
    }

    /// <summary>The reply address. A stream's source port is ephemeral, so the port from membership is used.</summary>
    public IPEndPoint Source(NodeId from, PacketKind kind, IPEndPoint source)
    {
        if (kind == PacketKind.Datagram)
        {
            return source;
        }

        return TryGetMember(from, out Member member) && member.Address.Address.Equals(source.Address)
            ? member.Address
            : new IPEndPoint(source.Address, defaultPort);
    }

    public void Heard(NodeId from, IPEndPoint source)
    {
        if (TryGetMember(from, out _))
        {
            _heard.Remove(from);
            return;
        }

        if (_heard.Count >= HeardMax)
        {
            _heard.Clear();
        }

        _heard[from] = source;
    }

    private bool TryGetMember(NodeId id, out Member member)
    {
        member = null!;
        return View is not null && View.Members.TryGetValue(id, out member!);
    }
}
