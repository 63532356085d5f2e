using MeshNet.Actors.Driver;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>This host's ingress ports, which forward to services. Operations are idempotent; kernel errors are reported, not thrown.</summary>
public interface IIngressKernel : IBlockingAdapter
{
    /// <summary>Finds the address at which this host reaches a container, from the route that its replies take.</summary>
    /// <param name="processId">Any process of the container.</param>
    IngressLocation Locate(int processId);

    /// <summary>Forwards new connections as planned, assuming that the rules have not drifted. Established ones are unaffected.</summary>
    IngressReport Apply(ImmutableArray<IngressRoute> routes);

    /// <summary>Applies the routes and also checks for drift.</summary>
    IngressReport Reconcile(ImmutableArray<IngressRoute> routes);
}

/// <summary>The address at which this host reaches a container.</summary>
/// <param name="Address">Null if it is unreachable.</param>
/// <param name="Error">Why it is unreachable, as the end of a message about the container.</param>
public sealed record IngressLocation(uint? Address, string Error = "");

/// <summary>The result of applying a plan.</summary>
/// <param name="Open">The ports that now forward to their services.</param>
/// <param name="Edits">One description per rule set that was written or removed.</param>
/// <param name="Faults">Errors. One that concerns a single port is keyed by that port.</param>
public sealed record IngressReport(ImmutableArray<PortRange> Open, ImmutableArray<string> Edits, ImmutableArray<KernelFault> Faults)
{
    public static readonly IngressReport Nothing = new([], [], []);
}
