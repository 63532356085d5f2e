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

    /// <exception cref="IOException">The kernel cannot be read.</exception>
    ImmutableArray<EgressRefusal> ReadRefusals(IEnumerable<ContainerLink> links);

    /// <returns>Null if there is no such namespace, yet or any more.</returns>
    /// <exception cref="IOException">The kernel cannot be read.</exception>
    SandboxLinks? FindLinks(string sandboxPath);

    /// <summary>A link that the plan does not mention keeps its rules for as long as it exists.</summary>
    KernelResult Reconcile(EgressPlan plan);

    KernelResult Remove();
}

/// <summary>To the egress actor. Reply: <see cref="EgressStatus"/>.</summary>
public sealed record GetEgressStatus;

public sealed record EgressStatus(
    ImmutableArray<EgressContainer> Containers, ImmutableArray<EgressRefusal> Refusals, EgressSite Site, bool IsDryRun)
{
    /// <summary>A container's refusals, those with the most packets first.</summary>
    public IEnumerable<EgressRefusal> RefusalsOf(EgressContainer container) => Refusals
        .Where(refusal => container.Links.Any(link => link.Index == refusal.LinkIndex))
        .OrderByDescending(refusal => refusal.Packets);
}
