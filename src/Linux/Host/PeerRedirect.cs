using MeshNet.Linux.Links;

namespace MeshNet.Linux.Host;

/// <summary>
/// Where the fast path may use <c>bpf_redirect_peer</c>, which older kernels implement with flaws. They cannot be probed for cheaply, so the version decides; a
/// backport that is not known here only costs speed.
/// </summary>
/// <param name="Kernel">The version of Linux.</param>
public sealed record PeerRedirect(Version Kernel)
{
    private static readonly Version s_counts = new(6, 6, 4);
    private static readonly Version s_scrubs = new(6, 15);

    public static PeerRedirect OfThisKernel { get; } = new(Environment.OSVersion.Version);

    /// <summary>Whether a redirected packet shows in the receiver's interface statistics, which <c>docker stats</c> and cAdvisor read.</summary>
    public bool IsCounted => Kernel >= s_counts;

    /// <summary>
    /// Whether packets may be redirected from this interface of the host. Before Linux 6.15 they keep their metadata, so what br_netfilter attached on a bridge, the
    /// host's conntrack entry among it, would reach the container and mislead its firewall.
    /// </summary>
    public bool IsSafeFrom(Link underlay, LinkOperations links) => Kernel >= s_scrubs || !new LinkStack(underlay, links.List()).IsBridged;
}
