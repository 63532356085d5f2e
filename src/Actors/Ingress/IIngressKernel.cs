using MeshNet.Actors.Driver;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>The ports of this host that lead to services. Operations are idempotent, and report rather than throw what the kernel refuses.</summary>
public interface IIngressKernel : IBlockingAdapter
{
    /// <summary>Finds out where this host reaches a container, by the way that its answers take.</summary>
    /// <param name="processId">One of the container's.</param>
    IngressPlace Locate(int processId);

    /// <summary>Leads new connections as planned, trusting that nobody has touched the rules since the last call. Open ones stay where they are.</summary>
    IngressReport Apply(ImmutableArray<IngressRoute> routes);

    /// <summary>The same, trusting nothing.</summary>
    IngressReport Reconcile(ImmutableArray<IngressRoute> routes);
}

/// <summary>Where this host reaches a container.</summary>
/// <param name="Address">Null: it does not.</param>
/// <param name="Error">Why not, as the end of a sentence about the container.</param>
public sealed record IngressPlace(uint? Address, string Error = "");

/// <summary>What has become of a plan.</summary>
/// <param name="Open">The ports that lead to their services now.</param>
/// <param name="Edits">In words, one for each set of rules that was written or removed.</param>
/// <param name="Faults">What could not be done; the key is a port's place where it is about one port.</param>
public sealed record IngressReport(ImmutableArray<PortRange> Open, ImmutableArray<string> Edits, ImmutableArray<KernelFault> Faults)
{
    public static readonly IngressReport Nothing = new([], [], []);
}
