using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Expose;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// Network removal (R13): any node closes it, all nodes drain it, and only then does its creator delete the specification and reclaim the VNI. A node
/// keeps its closing record until the specification is gone, so that no stale replica reopens the network.
/// </summary>
public sealed class ClosingService(MeshContext context, NetworkService networks, EndpointService endpoints, ExposeService exposures, EpochService epochs)
{
    /// <returns>What keeps the network open; null if it is closing now.</returns>
    public static string? TryClose(MeshContext context, NetworkView network, bool isDeliberate = false)
    {
        if (NetworkUsers.Refusal(context, network, isDeliberate) is { } refusal)
        {
            return refusal;
        }

        context.Journal.Put(RecordKey.NetworkClosing(network.Id), new NetworkClosing(Drained: false).Encode());
        return null;
    }

    /// <summary>Takes the next steps of every closing network.</summary>
    public void Advance()
    {
        foreach (NetworkView network in context.Table.Closing)
        {
            PublishClosing(network);
            if (context.Journal.Value(RecordKey.Network(network.Id)) is not null
                && (IsDrainedEverywhere(network) || context.Settings.Sabotage == Sabotage.FreeVniAtTombstone))
            {
                networks.Vacate(network.Record);
                context.Journal.Delete(RecordKey.Network(network.Id));
            }
        }

        foreach (LogEntry gone in context.Journal.Log.OfKind(RecordKind.NetworkClosing).Where(entry => context.Table.Network(entry.Key.NetworkId) is null))
        {
            context.Journal.Delete(gone.Key);
            context.Allocators.Close(gone.Key.NetworkId);
        }
    }

    private void PublishClosing(NetworkView network)
    {
        if (!context.Table.DrainedAt(network.Id).Contains(context.Self))
        {
            networks.FormerSubnets.NoteRemoval(network);
            exposures.Drain(network.Id);
            bool drained = !endpoints.HasAny(network.Id) && !networks.IsBound(network.Id);
            context.Journal.Put(RecordKey.NetworkClosing(network.Id), new NetworkClosing(drained).Encode());
        }
    }

    private bool IsDrainedEverywhere(NetworkView network)
    {
        if (epochs.HasUnsettled)
        {
            // A host that was removed and has not withdrawn yet may still have containers on it.
            return false;
        }

        HashSet<NodeId> drainedAt = [.. context.Table.DrainedAt(network.Id)];
        return context.Table.Nodes.Keys.All(drainedAt.Contains);
    }
}
