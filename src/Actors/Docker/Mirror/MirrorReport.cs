using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Mirror;

/// <summary>How the networks stand at one moment. Its lines are made when somebody asks, which is far less often than they change.</summary>
/// <param name="errors">By the keys of the steps that failed.</param>
internal sealed class MirrorReport(MirrorState state, ImmutableSortedDictionary<string, string> errors)
{
    private ImmutableArray<MirrorStatus>? _lines;

    /// <summary>One for each open network of the mesh and each other network of our driver, or with an error, in the engine, by name.</summary>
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
