using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Hosting.Configuration;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.OverlayRules;

namespace MeshNet.Features.Policy;

public interface IMeshPolicy
{
    /// <summary>Lists this host's containers that have a policy.</summary>
    Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation);
}

internal sealed class MeshPolicy(IMeshAccess mesh) : IMeshPolicy
{
    public async Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation)
    {
        MeshView view = await mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation).ConfigureAwait(false);
        return [.. PolicyReport.Of(view, mesh.Settings.Driver.IsPolicyDryRun, ReadRefusals)];
    }

    /// <summary>Reads the traffic that this host's containers denied on a network within the last hour.</summary>
    private ImmutableArray<Refusal> ReadRefusals(NetworkId network)
    {
        try
        {
            using OverlayHost host = OverlayHosts.Open(mesh.Settings);
            using OverlayNetwork overlay = host.Open(network.ToString());
            return overlay.Refusals();
        }
        catch (IOException refusal)
        {
            throw ControlException.Unavailable(
                $"the counters of denied packets cannot be read from the kernel: {refusal.Message}", refusal);
        }
    }
}
