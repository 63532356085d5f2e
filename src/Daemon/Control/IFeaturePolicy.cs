using MeshNet.Contracts;

namespace MeshNet.Daemon.Control;

/// <summary>A feature's part of <c>meshnet policy</c>, and of the refusals on the web page.</summary>
public interface IFeaturePolicy
{
    /// <summary>The hosts that have rows to list.</summary>
    IEnumerable<NodeId> HostsIn(MeshView view);

    /// <returns>Null if the destination is not of this feature's kind.</returns>
    Task<PolicyAnswer?> ExplainAsync(
        IMeshControl control, string from, string destination, string port, CancellationToken cancellation);
}
