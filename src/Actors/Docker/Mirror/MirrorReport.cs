using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>A snapshot of the networks' sync state. Lines are built lazily, because they are read far less often than they change.</summary>
/// <param name="errors">Keyed by the failed step's key.</param>
internal sealed class MirrorReport(MirrorState state, ImmutableSortedDictionary<string, string> errors)
{
    private ImmutableArray<MirrorStatus>? _lines;

    /// <summary>One per open mesh network, and one per other engine network that uses our driver or has an error. Sorted by name.</summary>
    public ImmutableArray<MirrorStatus> Lines => _lines ??= state.View is { } view ? LinesOf(view) : [];

    private ImmutableArray<MirrorStatus> LinesOf(MeshView view)
    {
        IEnumerable<MirrorStatus> open =
            from network in view.Networks.Values.WhereOpen()
            select new MirrorStatus(network.Record.Name, EngineIdOf(network), errors.GetValueOrDefault(MirrorStep.KeyOf(network.Id), ""));
        IEnumerable<MirrorStatus> others =
            from engine in state.Engine.Values
            let error = errors.GetValueOrDefault(MirrorStep.KeyOf(engine.Id), "")
            where error.Length > 0 || (engine.Driver == EngineNames.Driver && IsStray(view, engine))
            select new MirrorStatus(engine.Name, engine.Id, error);
        return [.. open.Concat(others).OrderBy(status => status.Name, StringComparer.Ordinal)];
    }

    private static bool IsStray(MeshView view, EngineNetwork engine) =>
        !view.Bindings.TryGetValue(engine.Id, out NetworkId id) || !view.Networks.TryGetValue(id, out NetworkView? known) || known.Closing;

    private string EngineIdOf(NetworkView network) =>
        state.CopiesOf(network.Id).Min
        ?? state.EngineNamed(network.Record.Name).FirstOrDefault(engine => engine.Driver == EngineNames.Driver && MirroredNetworks.IsCopy(engine, network))?.Id
        ?? "";
}
