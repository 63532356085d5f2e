namespace MeshNet.Messages;

/// <summary>How containers' packets go from this host to each other one: a pure function of the replica, whatever membership says (I2).</summary>
public sealed class HostPaths(MeshView view)
{
    private SortedDictionary<NodeId, TunnelAddresses>? _addresses;
    private PathPrivacy? _privacy;

    public PathPrivacy Privacy => _privacy ??= new(view, this);

    /// <summary>Some pair of hosts is tunnelled, so every host needs WireGuard, as an end or as a relay.</summary>
    public bool NeedsTunnel => view.Paths.Keys.Select(RecordOf).Any(record => record.Inbound != Inbound.Open || record.Links.Values.Any(link => !link.IsPlain))
        || (HasEncrypted(view) && view.Paths.Keys.Any(host => RecordOf(host).Links.Any(link => !IsAdvertised(host, link.Key, link.Value))))
        || Privacy.NeedsTunnel;

    /// <summary>
    /// VXLAN's source address if that is not the advertised one: the address at which all plain paths start, or the wildcard if they differ, so that the routes choose.
    /// </summary>
    public IPAddress? OtherSource
    {
        get
        {
            if (view.Paths.IsEmpty || !view.Nodes.TryGetValue(view.Self, out NodeRecord? self))
            {
                return null;
            }

            IPAddress[] sources =
                [.. view.Nodes.Keys.Where(peer => peer != view.Self && IsPlain(view.Self, peer)).Select(peer => LinkBetween(view.Self, peer)?.Local ?? self.Vtep).Distinct()];
            return sources.Length > 1 ? OverlayPlan.AnyAddressLike(self.Vtep) : sources.FirstOrDefault(source => !source.Equals(self.Vtep));
        }
    }

    /// <summary>Whether two views give the same answers.</summary>
    public static bool AreSame(MeshView former, MeshView view) =>
        former.Self == view.Self && ReferenceEquals(former.Nodes, view.Nodes) && ReferenceEquals(former.Paths, view.Paths) && ReferenceEquals(former.Tunnels, view.Tunnels)
        && ReferenceEquals(former.Encryption, view.Encryption) && (view.Paths.IsEmpty || HasEncrypted(former) == HasEncrypted(view));

    /// <inheritdoc cref="NodeRecord.IsTooOld"/>
    public bool IsTooOld(NodeId host) => view.Nodes.GetValueOrDefault(host) is { IsTooOld: true };

    public PathsRecord RecordOf(NodeId host) =>
        view.Paths.TryGetValue(host, out PathsRecord? record) && view.Nodes.ContainsKey(host)
            ? record
            : PathsRecord.Default;

    public bool IsOpen(NodeId host) => RecordOf(host).Inbound == Inbound.Open;

    /// <summary>Whether two hosts exchange their containers' packets without WireGuard.</summary>
    public bool IsPlain(NodeId from, NodeId to) => IsDirect(from, to) && !Privacy.Forbids(from, to);

    /// <summary>Whether plain VXLAN would work between two hosts.</summary>
    public bool IsDirect(NodeId from, NodeId to) =>
        !IsTooOld(from) && !IsTooOld(to) && (LinkBetween(from, to)?.IsPlain ?? (IsOpen(from) && IsOpen(to)));

    /// <summary>Whether two hosts share a private or trusted network, with or without WireGuard on it.</summary>
    public bool IsNear(NodeId from, NodeId to) =>
        IsPlain(from, to) || (IsDirect(from, to) && AddressOf(to, from) is { } at && LocalUnderlay.IsPrivate(at));

    /// <summary>Where a peer reaches a host without NAT, if it does.</summary>
    public IPAddress? AddressOf(NodeId host, NodeId peer) =>
        LinkBetween(peer, host)?.Remote.Address ?? view.Nodes.GetValueOrDefault(host)?.Vtep;

    /// <summary>The link as <paramref name="from"/> has verified it, else as <paramref name="to"/> has, so that a pair changes over with one record.</summary>
    public PeerLink? LinkBetween(NodeId from, NodeId to) =>
        RecordOf(from).Links.GetValueOrDefault(to)
        ?? (RecordOf(to).Links.GetValueOrDefault(from) is { } back ? new(back.Remote.Address, new(back.Local, back.Remote.Port), back.IsPlain) : null);

    /// <param name="peer">A host that the view has a node record of, like this one.</param>
    /// <param name="isEncrypted">For an encrypted network, whose first VXLAN device knows only the advertised addresses.</param>
    public VxlanRoute To(NodeId peer, bool isEncrypted = false)
    {
        NodeRecord host = view.Nodes[peer];
        if (host.IsTooOld)
        {
            return new VxlanRoute.None(
                $"{host.Name} runs MeshNet {host.Version}, which is too old for this mesh: upgrade it to 0.7.0 first");
        }

        PeerLink? link = LinkBetween(view.Self, peer);
        bool isAdvertised = link is null || IsAdvertised(view.Self, peer, link);
        return IsPlain(view.Self, peer) && (isAdvertised || !isEncrypted) ? new VxlanRoute.Plain(link?.Remote.Address ?? host.Vtep)
            : view.Tunnels.GetValueOrDefault(view.Self) is { Error.Length: > 0 } own
                ? new VxlanRoute.None($"the path to {host.Name} needs WireGuard: {own.Error}{ClearTextAdvice(peer)}")
            : new VxlanRoute.Tunnelled(AddressesOf(peer).Destination);
    }

    /// <summary>Whether containers' packets take the inner tunnel while they are relayed to a peer.</summary>
    public bool HasInnerTunnel(NodeId peer) => To(peer) is VxlanRoute.Tunnelled;

    /// <summary>The end of a message about a tunnel that fails: the setting that would do without it. Empty if there is none.</summary>
    public string ClearTextAdvice(NodeId peer) => !Privacy.Forbids(view.Self, peer) ? ""
        : Privacy.PolicyOf(view.Self).EncryptsAll || Privacy.PolicyOf(peer).EncryptsAll ? "; to allow clear text instead, turn off meshnet.overlay.encrypt-all-paths on both hosts"
        : "; to allow clear text instead, list both hosts' addresses in meshnet.overlay.trusted-subnets"
            + $" (on this path, {AddressOf(view.Self, peer)} and {AddressOf(peer, view.Self)})";

    /// <param name="host">A host that the view has a node record of.</param>
    public TunnelAddresses AddressesOf(NodeId host) => (_addresses ??= TunnelAddresses.Assign(view.Nodes.Keys))[host];

    private static bool HasEncrypted(MeshView view) => view.Networks.Values.Any(network => network.IsEncrypted);

    private bool IsAdvertised(NodeId from, NodeId to, PeerLink link) =>
        link.Local.Equals(view.Nodes.GetValueOrDefault(from)?.Vtep) && link.Remote.Address.Equals(view.Nodes.GetValueOrDefault(to)?.Vtep);
}

/// <summary>How containers' packets go to another host.</summary>
public closed record VxlanRoute
{
    private VxlanRoute()
    {
    }

    /// <summary>By the overlay's first VXLAN device.</summary>
    public sealed record Plain(IPAddress Vtep) : VxlanRoute;

    /// <summary>By its second, inside WireGuard, directly or through a relay.</summary>
    public sealed record Tunnelled(IPAddress Vtep) : VxlanRoute;

    /// <param name="Reason">With the remedy.</param>
    public sealed record None(string Reason) : VxlanRoute;
}
