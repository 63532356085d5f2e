using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>This host's egress rules. Changes are idempotent, and their errors are reported, not thrown.</summary>
public interface IEgressKernel : IBlockingAdapter
{
    /// <summary>The indexes of the links that have a list's rules, and whether new links are held.</summary>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    (ImmutableArray<int> Filtered, bool HoldsNewLinks) ReadState();

    /// <exception cref="IOException">The kernel cannot be read.</exception>
    EgressSite ReadSite();

    /// <summary>The firewall's files into which somebody has saved tables that name our links.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    ImmutableArray<string> FindSavedRulesets();

    /// <summary>Reads and resets the counters of these links and addresses, and those of an exit host.</summary>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    ImmutableArray<EgressCount> TakeCounts(ImmutableArray<int> links, ImmutableArray<IPAddress> watched);

    /// <summary>Opens a lookup's addresses for a link, if its list has the name.</summary>
    /// <exception cref="IOException">The kernel refused. The next reconcile opens them.</exception>
    void Learn(int link, DnsLookup lookup);

    /// <summary>Whether a name is the CNAME target of one on a link's list, and its TTL has not expired.</summary>
    bool IsAlias(int link, string name);

    IReadOnlyCollection<LearnedAddress> LearnedBy(int link);

    /// <summary>A link that the plan does not mention keeps its rules for as long as it exists.</summary>
    /// <param name="comparesAll">False leaves unread the rules of each link whose list has not changed.</param>
    KernelResult Reconcile(EgressPlan plan, bool comparesAll);

    KernelResult Remove();
}

/// <summary>To the egress actor, which publishes its counts first. Reply: <see cref="EgressStatus"/>.</summary>
public sealed record GetEgressStatus;

public sealed record EgressStatus(
    ImmutableArray<EgressContainer> Containers, LocalContainers Local, EgressSite Site, bool IsDryRun)
{
    public InboundPlan Inbound { get; init; } = InboundPlan.None;
}
