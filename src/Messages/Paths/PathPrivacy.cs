namespace MeshNet.Messages;

/// <summary>Which pairs of hosts could use plain VXLAN, but should not (I12). A pure function of the replica, and the same at both ends of a pair.</summary>
public sealed class PathPrivacy(MeshView view, HostPaths paths)
{
    private EncryptionStage? _stage;
    private bool? _needsTunnel;

    public EncryptionStage Stage => _stage ??= view.Encryption.Values.DefaultIfEmpty().Max();

    /// <summary>Some pair is tunnelled, or tests its tunnel, only for privacy.</summary>
    public bool NeedsTunnel => _needsTunnel ??= view.Nodes.Keys
        .Where(host => PolicyOf(host).EncryptsAll || (Stage != EncryptionStage.Off && HasUntrustedAddress(host)))
        .Any(host => view.Nodes.Keys.Any(peer => peer != host && (Forbids(host, peer) || IsTested(host, peer))));

    /// <summary>The pair reaches each other directly, but must use the tunnel.</summary>
    public bool Forbids(NodeId one, NodeId other) =>
        (PolicyOf(one).EncryptsAll || PolicyOf(other).EncryptsAll || (Stage >= EncryptionStage.Required && IsPublic(one, other))) && CanSwitch(one, other);

    /// <summary>The pair is in clear, and probes the tunnel that it is about to use.</summary>
    public bool IsTested(NodeId one, NodeId other) => Stage == EncryptionStage.Testing && IsExposed(one, other) && CanSwitch(one, other);

    /// <summary>The pair is in clear although the settings of one of them, or an address that neither trusts, speak against that.</summary>
    public bool IsExposed(NodeId one, NodeId other) => (PolicyOf(one).EncryptsAll || PolicyOf(other).EncryptsAll || IsPublic(one, other)) && paths.IsPlain(one, other);

    /// <summary>False for a host of 0.2.0, which would go on sending in clear.</summary>
    public bool Follows(NodeId host) => view.Nodes.GetValueOrDefault(host)?.Revision >= ProtocolRevision.Sites;

    public ClearTextPolicy PolicyOf(NodeId host) => view.Paths.TryGetValue(host, out PathsRecord? record) && Follows(host) ? record.ClearText : ClearTextPolicy.Default;

    private bool CanSwitch(NodeId one, NodeId other) => Follows(one) && Follows(other) && paths.IsDirect(one, other);

    private bool HasUntrustedAddress(NodeId host) =>
        !paths.RecordOf(host).Links.Values.SelectMany(link => new[] { link.Local, link.Remote.Address }).Append(view.Nodes[host].Vtep).All(PolicyOf(host).Trusts);

    /// <summary>Each end may have chosen other addresses, so both directions count.</summary>
    private bool IsPublic(NodeId one, NodeId other)
    {
        (ClearTextPolicy first, ClearTextPolicy second) = (PolicyOf(one), PolicyOf(other));
        return IsPublicFrom(one, other) || IsPublicFrom(other, one);

        bool IsPublicFrom(NodeId from, NodeId to) => paths.LinkBetween(from, to) is { } link
            ? IsUntrusted(link.Local) || IsUntrusted(link.Remote.Address)
            : IsUntrusted(view.Nodes.GetValueOrDefault(from)?.Vtep) || IsUntrusted(view.Nodes.GetValueOrDefault(to)?.Vtep);

        bool IsUntrusted(IPAddress? address) => address is not null && !first.Trusts(address) && !second.Trusts(address);
    }
}
