namespace MeshNet.Messages;

/// <summary>
/// Which pairs of hosts could use plain VXLAN, but must not (I12). A pure function of the replica, and the same at both
/// ends of a pair.
/// </summary>
public sealed class PathPrivacy(MeshView view, HostPaths paths)
{
    private bool? _needsTunnel;

    /// <summary>Some pair is tunnelled, or tests its tunnel, only for privacy.</summary>
    public bool NeedsTunnel => _needsTunnel ??= view.Nodes.Keys
        .Where(MayNeedTunnel)
        .Any(host => view.Nodes.Keys.Any(peer => peer != host && (Forbids(host, peer) || IsTested(host, peer))));

    /// <summary>The pair reaches each other directly, but must use the tunnel.</summary>
    public bool Forbids(NodeId one, NodeId other) =>
        (EncryptsAll(one, other) || HasForbiddenAddress(one, other)) && CanSwitch(one, other);

    /// <summary>The pair is in clear, and probes the tunnel that it is about to use.</summary>
    public bool IsTested(NodeId one, NodeId other) =>
        AwaitsTunnel(one, other) && IsExposed(one, other) && CanSwitch(one, other);

    /// <summary>The pair is in clear although a setting, or an address on its path, speaks against that.</summary>
    public bool IsExposed(NodeId one, NodeId other) =>
        (EncryptsAll(one, other) || !EndsOf(one, other).All(Accepts)) && paths.IsPlain(one, other);

    /// <summary>An end of the pair still lists it in <see cref="EncryptionRecord.Inherited"/>.</summary>
    public bool AwaitsTunnel(NodeId one, NodeId other) =>
        !InheritedBy(one, other).IsEmpty || !InheritedBy(other, one).IsEmpty;

    /// <summary>Whether the rule lets a host's address carry a peer's packets in clear.</summary>
    public bool Allows(NodeId host, IPAddress address, NodeId peer) => Allows(new PathEnd(host, address, peer));

    /// <summary>Routes lead to a host's advertised address, even where VXLAN takes another.</summary>
    public bool AllowsRoutes(NodeId one, NodeId other) =>
        IsTested(one, other) || AdvertisedEnds(one, other).All(Accepts);

    public ClearTextPolicy PolicyOf(NodeId host) => paths.RecordOf(host).ClearText;

    /// <summary>What this host still needs of its <see cref="EncryptionRecord.Inherited"/>.</summary>
    public ValueArray<InheritedPath> StillInherited() =>
    [
        .. from peer in view.Nodes.Keys
           from address in InheritedBy(view.Self, peer)
           where !HasAnswered(view.Self, peer) && !Accepts(new(view.Self, address, peer))
           select new InheritedPath(peer, address),
    ];

    private static bool IsWithin(ValueArray<IPNetwork> subnets, IPAddress address) =>
        subnets.Items.Any(subnet => subnet.Contains(address));

    /// <summary>Both must have an answer, because a host whose daemon is down would not follow the switch.</summary>
    private bool HasAnswered(NodeId one, NodeId other) =>
        paths.RecordOf(one).Tunnels.ContainsKey(other) && paths.RecordOf(other).Tunnels.ContainsKey(one);

    private ImmutableArray<IPAddress> InheritedBy(NodeId host, NodeId peer) =>
        view.Encryption.TryGetValue(host, out EncryptionRecord? record)
            ? [.. record.Inherited.Items.Where(path => path.Peer == peer).Select(path => path.Own)]
            : [];

    private bool EncryptsAll(NodeId one, NodeId other) => PolicyOf(one).EncryptsAll || PolicyOf(other).EncryptsAll;

    private bool CanSwitch(NodeId one, NodeId other) =>
        view.Nodes.ContainsKey(one) && view.Nodes.ContainsKey(other) && paths.IsDirect(one, other);

    private bool HasForbiddenAddress(NodeId one, NodeId other) => !EndsOf(one, other).All(Allows);

    private bool Allows(PathEnd end) => Accepts(end) || InheritedBy(end.Host, end.Peer).Contains(end.Address);

    /// <summary>The operator has chosen the address. Before a host's record arrives, any private one may be.</summary>
    private bool Accepts(PathEnd end) => view.Nodes.TryGetValue(end.Host, out NodeRecord? host)
        ? IsWithin(host.JoinedOver, end.Address) || IsListed(end)
        : LocalUnderlay.IsPrivate(end.Address) || IsListed(end);

    private bool IsListed(PathEnd end) =>
        IsWithin(PolicyOf(end.Host).Trusted, end.Address) || IsWithin(PolicyOf(end.Peer).Trusted, end.Address);

    /// <summary>A quick test that spares most meshes a look at every pair.</summary>
    private bool MayNeedTunnel(NodeId host)
    {
        if (PolicyOf(host).EncryptsAll)
        {
            return true;
        }

        IEnumerable<PathEnd> ends = paths.RecordOf(host).Links
            .SelectMany(link => EndsOf(host, link.Key, link.Value))
            .Append(new(host, view.Nodes[host].Vtep, host));
        return !ends.All(Accepts);
    }

    /// <summary>Each end may have chosen other addresses, so both directions count.</summary>
    private IEnumerable<PathEnd> EndsOf(NodeId one, NodeId other) =>
        (paths.LinkBetween(one, other), paths.LinkBetween(other, one)) is ({ } there, { } back)
            ? [.. EndsOf(one, other, there), .. EndsOf(other, one, back)]
            : AdvertisedEnds(one, other);

    private static PathEnd[] EndsOf(NodeId from, NodeId to, PeerLink link) =>
        [new(from, link.Local, to), new(to, link.Remote.Address, from)];

    private IEnumerable<PathEnd> AdvertisedEnds(NodeId one, NodeId other)
    {
        if (view.Nodes.TryGetValue(one, out NodeRecord? first))
        {
            yield return new(one, first.Vtep, other);
        }

        if (view.Nodes.TryGetValue(other, out NodeRecord? second))
        {
            yield return new(other, second.Vtep, one);
        }
    }

    /// <summary>The address of a host on its path to a peer.</summary>
    private readonly record struct PathEnd(NodeId Host, IPAddress Address, NodeId Peer);
}
