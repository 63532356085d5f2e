using MeshNet.Actors.Gossip;
using MeshNet.Actors.Identity;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Storage;

namespace MeshNet.Features.Reset;

/// <summary>Checks whether this host can be reset without harming other hosts or running containers.</summary>
public static class ResetPermission
{
    /// <returns>Null, or why <c>--force</c> is needed.</returns>
    public static async Task<string?> RefusalReasonAsync(MeshNetSettings settings, EngineNetworks networks, CancellationToken cancellation)
    {
        if (await MemberOfAsync(settings, cancellation) is { } membership)
        {
            return $"{membership}: run 'meshnet leave' first, which hands this host's addresses to the others. "
                + "With --force it is reset anyway, and its addresses stay unusable until 'meshnet node rm'";
        }

        string[] attached = [.. await networks.AttachedAsync(cancellation)];
        return attached.Length == 0
            ? null
            : $"containers still use meshnet's networks ({string.Join(", ", attached)}): remove them first, or disconnect them with --force";
    }

    /// <returns>Null if this host is in no mesh.</returns>
    public static async Task<string?> MemberOfAsync(MeshNetSettings settings, CancellationToken cancellation)
    {
        if (DaemonProcess.IsRunning(settings.StateDirectory))
        {
            using DaemonClient daemon = new(Path.Combine(settings.RunDirectory, OwnSocket.Name));
            StatusReport status = await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);
            return status.NodeId.Length == 0 ? null : $"this host is {status.Node} in mesh {status.ClusterId}";
        }

        if (!File.Exists(Path.Combine(settings.StateDirectory, SqliteStore.FileName)))
        {
            return null;
        }

        try
        {
            using SqliteStore store = new(settings.StateDirectory);
            NodeIdentity? identity = new NodeIdentityStore(store, new StartWitnessFile(settings.StateDirectory)).Read();
            return identity is null ? null : $"this host is {identity.Name} in mesh {identity.Cluster}";
        }
        catch (StoreException unreadable)
        {
            return $"it is unknown whether this host is in a mesh ({unreadable.Message})";
        }
    }
}
